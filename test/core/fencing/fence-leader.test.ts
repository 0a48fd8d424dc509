import { describe, expect, it } from 'vitest';
import { FenceLeader } from '../../../src/core/fencing/fence-leader.ts';
import type { OnFail } from '../../../src/model/config.ts';
import type { FencingConfig } from '../../../src/model/fencing/fencing.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { alpha, beta, gamma } from '../store/store-world.ts';
import { delta, device, FenceWorld } from './fence-world.ts';

describe('FenceLeader', () => {
  it('has a lost node switched off, says that this is proven, and has it switched on again', () => {
    const world = new FenceWorld({ devices: [device('ipmi', beta)] });
    world.lose(beta);
    expect(world.said).toEqual(['off by ipmi on alpha']);
    expect(world.proven).toEqual([]);
    world.answer(true);
    expect(world.said.slice(1)).toEqual(['proven', 'on by ipmi on alpha']);
    expect(world.proven).toEqual([beta]);
    world.answer(true);
    expect(world.said.at(-1)).toBe('over');
    expect(world.request.phase).toBe('over');
  });

  it('leaves it off where the policy says so', () => {
    const world = new FenceWorld({ devices: [device('ipmi', beta)], action: 'off' });
    world.lose(beta);
    world.answer(true);
    expect(world.said).toEqual(['off by ipmi on alpha', 'proven', 'over']);
  });

  it('tries levels in their order; all devices of one must succeed', () => {
    const devices = [device('ipmi', beta), device('pdu-a', beta), device('pdu-b', beta)];
    const levels = { beta: [['ipmi'], ['pdu-a', 'pdu-b']] };
    const world = new FenceWorld({ devices, levels, action: 'off' });
    world.lose(beta);
    world.answer(false);
    world.answer(true);
    expect(world.proven).toEqual([]);
    world.answer(true);
    expect(world.said).toEqual([
      'off by ipmi on alpha',
      'off by pdu-a on alpha',
      'off by pdu-b on alpha',
      'proven',
      'over',
    ]);
    expect(world.proven).toEqual([beta]);
  });

  it('a level of which one device failed proves nothing: its other device is asked again in the next round', () => {
    const devices = [device('pdu-a', beta), device('pdu-b', beta)];
    const levels = { beta: [['pdu-a', 'pdu-b']] };
    const world = new FenceWorld({ devices, levels, attempts: 2 });
    world.lose(beta);
    world.answer(true);
    world.answer(false);
    expect(world.request.phase).toBe('open');
    world.pass(1000);
    expect(world.said.at(-1)).toContain('off by pdu-a');
    expect(world.request.off).toEqual([]);
  });

  it('ends after the stated rounds in a state that names what each device said, and tries again later', () => {
    const devices = [device('ipmi', beta), device('pdu', beta)];
    const world = new FenceWorld({ devices, attempts: 2, retryAfterMs: 60_000 });
    world.lose(beta);
    for (let i = 0; i < 4; i += 1) {
      world.answer(false, `no ${i}`);
      world.pass(1000);
    }
    expect(world.said.at(-1)).toBe('failed: ipmi: no 2; pdu: no 3');
    expect(world.request.phase).toBe('failed');
    world.pass(58_000);
    expect(world.request.phase).toBe('failed');
    world.pass(2000);
    expect(world.said.slice(-2)).toEqual(['open', 'off by ipmi on alpha']);
  });

  it('takes another node where the runner is lost, silent, or too slow', () => {
    const world = new FenceWorld({
      devices: [{ ...device('ipmi', beta), runners: ['gamma', 'delta'] }],
    });
    world.lose(beta);
    expect(world.said).toEqual(['off by ipmi on delta']);
    world.silent.add(delta);
    world.pass(900);
    expect(world.said).toHaveLength(1);
    world.pass(2200);
    expect(world.said.slice(1)).toEqual([
      'given up: no contact with delta',
      'off by ipmi on gamma',
    ]);
    world.pass(12_000);
    expect(world.said).toHaveLength(3);
    world.pass(1100);
    expect(world.said[3]).toBe('given up: no answer in time');
  });

  it('adds the wait for the watchdog to the timeout of a disk', () => {
    const world = new FenceWorld({ devices: [{ ...device('san', beta), disks: ['/a'] }] });
    const times = { selfStopMs: 500, watchdogMs: 15_000 };
    const previous = world.store.incarnation(beta);
    world.store.apply({
      kind: 'join',
      node: beta,
      previous,
      addresses: [],
      ...times,
      version: '1',
    });
    world.lose(beta);
    world.pass(73_000);
    expect(world.said).toHaveLength(1);
    world.pass(1000);
    expect(world.said[1]).toBe('given up: no answer in time');
  });

  it.each([
    [['gamma', 'delta'], 'gamma'],
    [['delta'], 'delta'],
  ])('of the runners %j takes one that is behind only if it must', (runners, chosen) => {
    const world = new FenceWorld({ devices: [{ ...device('ipmi', beta), runners }] });
    const incarnation = world.store.incarnation(delta);
    world.store.apply({ kind: 'behind', node: delta, incarnation, cause: 'stream' });
    world.lose(beta);
    expect(world.said).toEqual([`off by ipmi on ${chosen}`]);
  });

  it('prefers runners to whom the device answered last time, and never takes the target', () => {
    const world = new FenceWorld({ devices: [device('pdu', alpha, beta, gamma)] });
    const report = {
      kind: 'fence-checked',
      device: 'pdu',
      reason: '',
      asked: 0,
      report: 1,
    } as const;
    world.store.apply({ ...report, runner: alpha, succeeded: false });
    world.store.apply({ ...report, runner: gamma, succeeded: true });
    world.store.apply({ ...report, runner: beta, succeeded: true });
    world.lose(beta);
    expect(world.said).toEqual(['off by pdu on gamma']);
  });

  it('a new leader goes on with the round and the level of the one before it', () => {
    const devices = [device('ipmi', beta), device('pdu', beta)];
    const world = new FenceWorld({ devices });
    world.lose(beta);
    world.leader = new FenceLeader();
    world.leader.step({ kind: 'lead' }, world.now);
    world.look();
    expect(world.said).toHaveLength(1); // The try of before is still under way.
    world.answer(false);
    expect(world.said.at(-1)).toBe('off by pdu on alpha');
  });

  it('brakes a storm: a minority of the nodes within a minute; what a person asks for is done', () => {
    const devices = [device('pdu', beta, gamma, delta)];
    const world = new FenceWorld({ devices });
    world.lose(beta);
    world.lose(gamma);
    expect(world.said).toEqual(['off by pdu on alpha']);
    world.pass(30_000);
    const { incarnation = 0 } = world.store.state.member(gamma) ?? {};
    const cause = { kind: 'asked' } as const;
    world.store.apply({ kind: 'fence', node: gamma, incarnation, action: 'off', cause, by: 'ann' });
    world.look();
    expect(world.request.tries).toHaveLength(1);
  });

  /** web was started on beta and could not be stopped there. */
  function blocked(fencing: Partial<FencingConfig>, onFail?: OnFail): FenceWorld {
    const world = new FenceWorld(fencing, onFail);
    const web = instanceId('web');
    world.store.start(web, beta);
    world.store.answer(world.store.order('stop', web, beta), 1);
    expect(world.store.state.instance(web, beta)?.blocked).toBeDefined();
    world.look();
    return world;
  }

  it('what could not be stopped has its node fenced, so that it can run elsewhere', () => {
    const world = blocked({ devices: [device('ipmi', beta)] });
    expect(world.said).toEqual(['want beta', 'off by ipmi on alpha']);
    expect(world.request.cause).toEqual({ kind: 'stop-failed', instance: 'web' });
    world.answer(true);
    expect(world.proven).toEqual([beta]);
    world.lose(beta);
    world.answer(true);
    expect(world.said.slice(2)).toEqual(['proven', 'on by ipmi on alpha', 'over']);
    expect(world.store.state.fencing.requests).toHaveLength(1);
  });

  it('nobody is fenced for a failed stop without a device, or where the resource says not to', () => {
    expect(blocked({ devices: [device('ipmi', gamma)] }).said).toEqual([]);
    expect(blocked({ devices: [device('ipmi', beta)] }, 'block').said).toEqual([]);
    // Of a stop that means nothing, so it is as if nothing had been said.
    expect(blocked({ devices: [device('ipmi', beta)] }, 'standby').said[0]).toBe('want beta');
  });

  it('what was cleaned up need not be fenced for; a stop that fails again is fenced for again', () => {
    const world = blocked({ devices: [device('ipmi', beta)], attempts: 1 });
    world.answer(false);
    expect(world.request.phase).toBe('failed');
    world.store.apply({ kind: 'cleanup', resource: undefined, node: undefined, by: 'ann' });
    world.look();
    expect(world.request.phase).toBe('void');
    world.store.answer(world.store.order('stop', instanceId('web'), beta), 1);
    world.pass(2000);
    expect(world.store.state.fencing.requests.map(({ phase }) => phase)).toEqual(['void', 'open']);
  });

  it('a node that was fenced and has come back is no storm', () => {
    const world = new FenceWorld({ devices: [device('pdu', beta, gamma, delta)] });
    world.lose(beta);
    world.answer(true);
    world.answer(true);
    world.store.join(beta);
    world.lose(gamma);
    expect(world.request).toMatchObject({ node: gamma, tries: [{ device: 'pdu' }] });
  });

  it('goes on with the next node when the minute of the storm brake is over', () => {
    const devices = [device('pdu', beta, gamma, delta)];
    const world = new FenceWorld({ devices, action: 'off' });
    world.lose(beta);
    world.answer(true);
    world.lose(gamma);
    world.pass(55_000);
    expect(world.request.tries).toEqual([]);
    world.pass(10_000);
    expect(world.request.tries).toHaveLength(1);
  });

  it('is not braked by what a clock has stamped that was set back since', () => {
    const world = new FenceWorld({ devices: [device('pdu', beta, gamma, delta)], action: 'off' });
    world.lose(beta);
    world.answer(true);
    world.store.atMs -= 3_600_000;
    world.lose(gamma);
    expect(world.request).toMatchObject({ node: gamma, tries: [{ device: 'pdu' }] });
  });

  it('wants a node fenced that was lost before there was a device for it', () => {
    const world = new FenceWorld({});
    world.lose(beta);
    expect(world.said).toEqual([]);
    const { config, configVersion } = world.store.state;
    if (config === undefined) throw new Error('no configuration');
    const fencing = { ...world.fencing, devices: [device('ipmi', beta)] };
    world.store.apply({
      kind: 'configure',
      config: { ...config, fencing },
      ifVersion: configVersion,
      source: undefined,
      by: 'ann',
      what: 'a device',
    });
    Object.assign(world.fencing, fencing);
    world.look();
    expect(world.said).toEqual(['want beta', 'off by ipmi on alpha']);
  });

  it('fails visibly where no node in reach can run a device', () => {
    const world = new FenceWorld({ devices: [{ ...device('ipmi', beta), runners: ['gamma'] }] });
    world.silent.add(gamma);
    world.lose(beta);
    expect(world.said).toEqual(['failed: no reachable node can run a fence device for it']);
  });
});

describe('requests in the replicated state', () => {
  it('end when the node has put everything down and joins again', () => {
    const world = new FenceWorld({ devices: [device('ipmi', beta)] });
    world.lose(beta);
    world.store.join(beta);
    expect(world.request.phase).toBe('void');
    world.answer(true);
    expect(world.request.phase).toBe('void');
    expect(world.proven).toEqual([]);
  });

  it('end when an operator vouches for the node', () => {
    const world = new FenceWorld({ devices: [device('ipmi', beta)] });
    world.lose(beta);
    const { incarnation = 0 } = world.store.state.member(beta) ?? {};
    world.store.apply({ kind: 'down', node: beta, incarnation, proof: 'confirmed', by: 'ann' });
    expect(world.request.phase).toBe('void');
    expect(world.store.state.member(beta)?.presence).toBe('down');
  });

  it('are not made again for a node that is lost after it was proven off', () => {
    const world = new FenceWorld({ devices: [device('ipmi', beta)] });
    const { incarnation = 0 } = world.store.state.member(beta) ?? {};
    const cause = { kind: 'asked' } as const;
    world.store.apply({ kind: 'fence', node: beta, incarnation, action: 'off', cause, by: 'ann' });
    world.look();
    world.answer(true);
    world.lose(beta);
    expect(world.store.state.fencing.requests).toHaveLength(1);
    expect(world.request).toMatchObject({ phase: 'over', action: 'off' });
  });

  it('a result of a try that has been given up counts no more', () => {
    const world = new FenceWorld({ devices: [device('ipmi', beta)] });
    world.lose(beta);
    const first = { kind: 'fence-result', request: world.request.id, try: 1 } as const;
    world.answer(false);
    world.store.apply({ ...first, succeeded: true, reason: 'late' });
    expect(world.request.off).toEqual([]);
  });

  it('survive a snapshot', () => {
    const world = new FenceWorld({ devices: [device('ipmi', beta)] });
    world.lose(beta);
    const { state } = world.store;
    const copy = (
      state.constructor as typeof import('../../../src/core/store/cluster-state.ts').ClusterState
    ).restore(state.snapshot());
    expect(copy.fencing).toEqual(state.fencing);
  });

  it('a device that was changed is to be looked at again', () => {
    const world = new FenceWorld({ devices: [device('ipmi', beta), device('pdu', beta)] });
    for (const name of ['ipmi', 'pdu']) {
      const report = {
        kind: 'fence-checked',
        device: name,
        reason: '',
        asked: 0,
        report: 1,
      } as const;
      world.store.apply({ ...report, runner: alpha, succeeded: true });
    }
    const { config, configVersion } = world.store.state;
    if (config === undefined) throw new Error('no configuration');
    const devices = [{ ...device('ipmi', beta), timeoutMs: 5000 }, device('pdu', beta)];
    world.store.apply({
      kind: 'configure',
      config: { ...config, fencing: { ...world.fencing, devices } },
      ifVersion: configVersion,
      source: undefined,
      by: 'ann',
      what: 'another timeout',
    });
    expect(world.store.state.fencing.checks.map((check) => check.device)).toEqual(['pdu']);
  });
});
