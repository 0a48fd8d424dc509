import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, type MockInstance, vi } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import type { Happening } from '../../../src/model/event.ts';
import { instanceId, primitiveOf } from '../../../src/model/ids.ts';
import type { CommandEnd } from '../../cli/support/run-command.ts';
import { ServedCluster } from '../../cli/support/served-cluster.ts';
import { HealthHost } from '../features/health.ts';
import { goodAgents } from '../operation-script.ts';
import type { ClusterShape } from '../support/cluster.ts';
import { newestState, UpdateChecker } from '../updates/update-checker.ts';
import { FOREIGN_NETWORK } from '../updates/versions.ts';

const quick = 'update: { drain: 200ms, settle: 1s }';
const web = (version: string): string =>
  `  web: { agent: "ocf:heartbeat:nginx", with: { version: ${version} } }`;

const clone = (version: string, more = quick): string => `resources:
${web(version)}
clones:
  webs: { of: web, health: "http://:8080/", ${more} }
services:
  web: { of: webs, port: 8080 }`;

const warm = (version: string): string => `resources:
  vip: { agent: address, with: { ip: 10.0.0.100/24 } }
${web(version)}
groups:
  site: { members: [vip, web], warm-standby: true, ${quick} }`;

const database = (version: string, more = ''): string => `nodes:
${['alpha', 'bravo', 'charlie'].map((name) => `  ${name}: { attributes: { promotion-web: 10 } }`).join('\n')}
resources:
${web(version)}
clones:
  webs: { of: web, promotable: true, update: { drain: 200ms, settle: 1s${more} } }`;

const single = (version: string, more = ''): string =>
  `resources:\n  web: { agent: "ocf:heartbeat:nginx", with: { version: ${version} }${more} }`;

const UNSATISFIED = 113;

let served: ServedCluster;
let stderr: MockInstance;
let seen = 0;

afterEach(async () => {
  expect(served.cluster.simulation.failure).toBeUndefined();
  stderr.mockRestore();
  await served.stop();
});

async function begin(text: string, shape: ClusterShape = {}): Promise<void> {
  stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const checker = new UpdateChecker(() => served.cluster.simulation);
  served = await ServedCluster.start({
    resources: [],
    hasNtp: true,
    observers: [checker],
    ...shape,
  });
  expect(await apply(text, '--wait')).toMatchObject({ exitCode: 0 });
  served.cluster.run(1000);
  news();
}

function apply(text: string, ...flags: readonly string[]): Promise<CommandEnd> {
  const file = join(served.directory, 'cluster.yaml');
  writeFileSync(file, `cluster: simulated\n${text}\n`);
  return served.run('apply', '-f', file, '--yes', ...flags);
}

const type = (line: string): Promise<CommandEnd> => served.run(...line.split(' '));

/** The events since the last call. */
function news(): readonly Happening[] {
  const state = newestState(served.cluster.simulation) ?? expect.fail('no state');
  const events = state.eventsAfter(seen, Number.POSITIVE_INFINITY);
  seen = state.lastEvent;
  return events.map(({ what }) => what);
}

/** The orders since the last call: `stop web alpha`. */
const steps = (): readonly string[] =>
  news().flatMap((what) =>
    what.kind === 'ordered' && what.action !== 'probe'
      ? [`${what.action} ${primitiveOf(what.instance)} ${what.node}`]
      : [],
  );

const restarts = (...nodes: readonly string[]): readonly string[] =>
  nodes.flatMap((node) => [`stop web ${node}`, `start web ${node}`]);

/** What really runs on each host. */
function versions(): readonly (string | undefined)[] {
  const { hosts, world } = served.cluster.simulation;
  return hosts.map(
    ({ index }) =>
      [...world.kernel(index).things.values()].find((it) => primitiveOf(it.instance) === 'web')
        ?.version,
  );
}

function until(isSo: () => boolean): void {
  expect(served.cluster.simulation.waitFor(40_000, isSo, 20)).toBe(true);
}

const tell = (request: string, body: Readonly<Record<string, unknown>>): void => {
  const change = { section: 'secrets', request, body, what: request, by: 'test' };
  const answer = served.cluster.askAndWait(0, { kind: 'change-section', ...change }, 2000);
  expect(answer?.kind).toBe('done');
};

const updates = () => newestState(served.cluster.simulation)?.facts().updates ?? [];
const untilOver = (): void => until(() => updates().length === 0);
const untilTurn = (node: string, phase: string): void =>
  until(() => updates()[0]?.turns.some((it) => it.node === node && it.phase === phase) === true);
const problems = () => problemsOf(served.status).filter(({ code }) => code.startsWith('update-'));

describe('update of a clone', { timeout: 120_000 }, () => {
  it('restarts one copy after the other, as the dry run has shown', async () => {
    await begin(clone('v1'));
    const dry = await apply(clone('v2'), '--dry-run');
    const shown = [...dry.out.matchAll(/(stop|start) web:\d on (\w+)/g)];
    const order = restarts('alpha', 'bravo', 'charlie');
    expect(shown.map(([, action, node]) => `${action} web ${node}`)).toEqual(order);
    const done = await apply(clone('v2'), '--wait');
    expect(done.exitCode).toBe(0);
    expect(stderr).toHaveBeenCalledWith('webs: 1 of 3 copies done; settling on bravo\n');
    expect([steps(), versions(), problems()]).toEqual([order, ['v2', 'v2', 'v2'], []]);
    expect(await type('resource restart webs --wait')).toMatchObject({ exitCode: 0 });
    expect(steps()).toEqual(order);
  });

  it.each([
    ['update: all', clone('v1', 'update: all'), {}, 'resource restart webs --wait'],
    ['--together', clone('v1'), {}, 'resource restart webs --together --wait'],
    [
      'feature level 15',
      clone('v1', 'interleave: true'),
      { level: 15 },
      'resource set web with.version=v2 --wait',
    ],
  ])('restarts all copies at the same time with %s', async (_, text, shape, line) => {
    await begin(text, { ...shape, observers: [] });
    expect(await type(line)).toMatchObject({ exitCode: 0 });
    expect(steps().slice(0, 3)).toEqual(['stop web alpha', 'stop web bravo', 'stop web charlie']);
  });

  it.each([
    ['fails', 'web failed to start on alpha: this version is broken'],
    ['dies', 'on alpha'],
    ['mute', 'web does not answer on alpha 20 s after its start: status'],
  ])(
    'takes back a version that %s within 30 s, and leaves the others alone',
    async (flaw, cause) => {
      await begin(clone('v1', 'interleave: true'));
      const { simulation } = served.cluster;
      const began = simulation.now;
      const former = served.status.configVersion;
      expect(await apply(clone(flaw, 'interleave: true'))).toMatchObject({ exitCode: 0 });
      until(() => updates()[0]?.halt !== undefined && String(versions()) === 'v1,v1,v1');
      expect(simulation.now - began).toBeLessThan(30_000);
      const again = await apply(clone(flaw, 'interleave: true'), '--wait');
      expect(again.exitCode).toBe(UNSATISFIED);
      expect(again.error).toContain(cause);
      expect(again.error).toContain(`Now revision ${former} runs on alpha, bravo and charlie`);
      expect(new Set(steps().map((step) => step.split(' ')[2]))).toEqual(new Set(['alpha']));
      // The advice is of the form `holdfast config rollback 41`.
      const advice = problems()[0]?.next?.replace('holdfast ', '');
      expect(await type(`${advice} --wait`)).toMatchObject({ exitCode: 0 });
      expect([steps(), problems()]).toEqual([[], []]);
    },
  );

  it('takes back the copies that have passed if a later one fails, and tries again after a cleanup', async () => {
    await begin(clone('v1'));
    const bravo = served.cluster.host(1);
    const broken = { exitCode: 5, reason: 'no such image' };
    bravo.quality = {
      ...goodAgents,
      broken: ({ action, parameters }) =>
        action === 'start' && parameters.version === 'v2' ? broken : undefined,
    };
    const failed = await type('resource set web with.version=v2 --wait');
    expect(failed.error).toContain('web failed to start on bravo: no such image');
    expect([failed.exitCode, versions()]).toEqual([UNSATISFIED, ['v1', 'v1', 'v1']]);
    expect(steps()).toEqual(restarts('alpha', 'bravo', 'bravo', 'alpha'));
    expect(stderr).toHaveBeenCalledWith(expect.stringContaining('webs: 1 copy still to go back'));
    served.cluster.host(2).powerOff();
    served.cluster.run(3000);
    served.cluster.host(2).powerOn();
    until(() => versions()[2] !== undefined);
    expect(versions()[2]).toBe('v1');
    bravo.healAgents();
    expect(await type('resource cleanup webs --wait')).toMatchObject({ exitCode: 0 });
    expect([versions(), problems()]).toEqual([['v2', 'v2', 'v2'], []]);
  });

  it('continues under the next leader, and gives a second change to all copies', async () => {
    await begin(clone('v1'));
    await apply(clone('v2'));
    untilTurn('bravo', 'settling');
    await apply(clone('v3'));
    const leader = served.cluster.leader();
    leader.powerOff();
    untilOver();
    leader.powerOn();
    until(() => String(versions()) === 'v3,v3,v3');
  });

  it('keeps a copy that dies before its turn on the former version, and does not blame the change', async () => {
    await begin(clone('v1'));
    await apply(clone('v2'));
    untilTurn('alpha', 'settling');
    const { world } = served.cluster.simulation;
    for (const instance of world.running(2)) world.kill(2, instance, true);
    until(() => versions()[2] !== undefined);
    expect(versions()[2]).toBe('v1');
    untilOver();
    expect(versions()).toEqual(['v2', 'v2', 'v2']);
  });

  it('does not take the last copy after the loss of a node', async () => {
    await begin(clone('v1'));
    await type('resource ban webs alpha --wait');
    await type('resource set web with.version=v2');
    untilTurn('bravo', 'settling');
    served.cluster.host(1).powerOff();
    served.cluster.run(8000);
    expect(versions()[2]).toBe('v1');
    expect(problems()).toMatchObject([
      { code: 'update-waits', text: expect.stringContaining('because bravo is lost') },
    ]);
    served.cluster.host(1).powerOn();
    untilOver();
    expect(versions().slice(1)).toEqual(['v2', 'v2']);
  });

  it('gives a change to one copy at a time if it arrives while all are starting', async () => {
    await begin(clone('v1'));
    await type('resource stop webs --wait');
    for (const host of served.cluster.simulation.hosts)
      host.quality = { ...goodAgents, startMs: 3000 };
    await type('resource start webs');
    await type('resource set web with.version=fails --wait');
    expect(versions()).toEqual(['v1', 'v1', 'v1']);
  });

  it('waits during maintenance, and then takes one copy after the other', async () => {
    await begin(clone('v1'));
    await type('resource set webs maintenance=true');
    expect(await type('resource set web with.version=v2 --wait')).toMatchObject({ exitCode: 0 });
    expect([steps(), problems()[0]?.severity]).toEqual([[], 'note']);
    expect(await type('resource set webs maintenance= --wait')).toMatchObject({ exitCode: 0 });
    expect(steps()).toEqual(restarts('alpha', 'bravo', 'charlie'));
  });

  it('restarts a copy that has missed a secret also if it returns to a disarmed cluster, and only once', async () => {
    await begin(clone('"secret://key"'));
    const { cluster } = served;
    const ask = (kind: 'disarm' | 'arm'): void => {
      expect(cluster.askAndWait(0, { kind, by: 'test' }, 2000)?.kind).toBe('done');
      cluster.run(5000);
    };
    const heal = cluster.faults.isolate(2);
    cluster.run(7000);
    for (const id of ['first', 'second']) tell('set', { name: 'key', id });
    for (const node of ['alpha', 'bravo']) tell('held', { node, ids: ['second'] });
    untilOver();
    news();
    ask('disarm');
    heal();
    cluster.run(5000);
    for (const kind of ['arm', 'disarm', 'arm'] as const) ask(kind);
    expect(steps()).toEqual(restarts('charlie'));
  });

  it('restarts a copy for a secret only when its node has the new value', async () => {
    await begin(clone('"secret://key"'));
    tell('set', { name: 'key', id: 'first' });
    expect(updates()).toEqual([]);
    tell('set', { name: 'key', id: 'second' });
    for (const node of ['bravo', 'charlie']) tell('held', { node, ids: ['second'] });
    served.cluster.run(8000);
    expect(steps()).toEqual(restarts('bravo', 'charlie'));
    tell('held', { node: 'alpha', ids: ['second'] });
    untilOver();
    expect(steps()).toEqual(restarts('alpha'));
  });
});

describe('a secret that changes during a start', { timeout: 120_000 }, () => {
  const nodes = ['alpha', 'bravo', 'charlie'];
  const orders = () => newestState(served.cluster.simulation)?.facts().orders ?? [];

  function change(id: string): void {
    tell('set', { name: 'key', id });
    for (const node of nodes) tell('held', { node, ids: [id] });
  }

  function slowDown(): void {
    for (const host of served.cluster.simulation.hosts)
      host.quality = { ...goodAgents, startMs: 3000 };
  }

  it('restarts a single resource that follows secrets', async () => {
    await begin(single('"secret://key"', ', update: { on-secret: restart }'));
    change('first');
    await type('resource stop web --wait');
    slowDown();
    await type('resource start web');
    until(() => orders().some(({ action }) => action === 'start'));
    const [{ node }] = orders();
    news();
    change('second');
    served.cluster.run(20_000);
    expect([steps(), updates()]).toEqual([restarts(node), []]);
  });

  it('restarts copies that were all recovering from a failure', async () => {
    await begin(clone('"secret://key"'));
    change('first');
    slowDown();
    const { hosts, world } = served.cluster.simulation;
    for (const { index } of hosts)
      for (const instance of [...world.kernel(index).things.keys()])
        world.kill(index, instance, true);
    until(() => orders().filter(({ action }) => action === 'start').length === 3);
    news();
    change('second');
    served.cluster.run(40_000);
    expect([steps(), updates()]).toEqual([restarts(...nodes), []]);
  });
});

describe('the secret of a definition to which copies have gone back', { timeout: 120_000 }, () => {
  async function goBack(): Promise<void> {
    await begin(clone('"secret://key"'));
    tell('set', { name: 'key', id: 'first' });
    await apply(clone('fails'));
    until(() => updates()[0]?.halt !== undefined && updates()[0]?.turns.length === 0);
    news();
  }

  it('restarts them with a new value', async () => {
    await goBack();
    tell('set', { name: 'key', id: 'second' });
    for (const node of ['alpha', 'bravo', 'charlie']) tell('held', { node, ids: ['second'] });
    served.cluster.run(10_000);
    expect(steps()).toEqual(restarts('alpha', 'bravo', 'charlie'));
  });

  it('is listed as used until the update has ended', async () => {
    await goBack();
    expect((await type('secret list')).out).toMatch(/^ *key .* web$/m);
    await apply(clone('v2'));
    untilOver();
    expect((await type('secret list')).out).toMatch(/^ *key .* -$/m);
  });

  it('is removed only when no copy needs it for its next start', async () => {
    await goBack();
    expect((await type('secret remove key')).error).toContain('former definition of web');
    await apply(clone('v2'));
    untilOver();
    expect(await type('secret remove key')).toMatchObject({ exitCode: 0 });
  });
});

describe('an update that meets a rename', { timeout: 120_000 }, () => {
  const pair = (version: string, top: string, member: string): string => `resources:
${web(version)}
  ${member}: { agent: process, with: { command: /opt/side } }
groups:
  both: { members: [web, ${member}] }
clones:
  ${top}: { of: both, ${quick} }`;
  const webSteps = (): readonly string[] => steps().filter((step) => step.includes(' web '));
  const renames = [
    ['the clone', 'fronts', 'side'],
    ['another member', 'webs', 'helper'],
  ];

  it.each(renames)(
    'gives a new secret to all copies after a rename of %s',
    async (_, top, member) => {
      await begin(pair('"secret://key"', 'webs', 'side'), { observers: [] });
      for (const id of ['first', 'second']) tell('set', { name: 'key', id });
      for (const node of ['alpha', 'bravo', 'charlie']) tell('held', { node, ids: ['second'] });
      untilTurn('alpha', 'settling');
      await apply(pair('"secret://key"', top, member));
      untilOver();
      expect(webSteps()).toEqual(restarts('alpha', 'bravo', 'charlie'));
    },
  );

  it.each(renames)('completes a restart after a rename of %s', async (_, top, member) => {
    await begin(pair('v1', 'webs', 'side'), { observers: [] });
    await type('resource restart webs');
    untilTurn('alpha', 'settling');
    await apply(pair('v1', top, member));
    untilOver();
    expect(webSteps()).toEqual(restarts('alpha', 'bravo', 'charlie'));
  });

  it('completes the restart of a member that gets a clone of its own', async () => {
    await begin(pair('v1', 'webs', 'side'), { observers: [] });
    await type('resource restart webs');
    untilTurn('alpha', 'settling');
    const rest = pair('v1', 'webs', 'side').replace('[web, side]', '[side]');
    await apply(`${rest}\n  fronts: { of: web, ${quick} }`);
    untilOver();
    expect(webSteps()).toEqual(restarts('alpha', 'bravo', 'charlie'));
  });

  it('does not try a failed version again under the new name of the clone', async () => {
    await begin(pair('v1', 'webs', 'side'));
    await apply(pair('fails', 'webs', 'side'), '--wait');
    news();
    await apply(pair('fails', 'fronts', 'side'));
    served.cluster.run(10_000);
    expect([steps(), versions()]).toEqual([[], ['v1', 'v1', 'v1']]);
    expect(problems()[0]?.text).toContain('fronts');
  });

  it.each([
    ['a new name', (text: string) => text.replace(/\bweb\b/g, 'www')],
    ['no clone', (text: string) => text.replace(/clones:.*/s, '')],
    [
      'a clone of its own',
      (text: string) => `${text.replace('[web, side]', '[side]')}\n  fronts: { of: web, ${quick} }`,
    ],
  ])('refuses %s for a version that has failed, unless that is undone', async (_, edit) => {
    await begin(pair('v1', 'webs', 'side'), { observers: [] });
    await apply(pair('fails', 'webs', 'side'), '--wait');
    const refusal = await apply(edit(pair('fails', 'webs', 'side')));
    served.cluster.run(10_000);
    expect(versions()).toEqual(['v1', 'v1', 'v1']);
    expect(refusal.exitCode).toBe(107);
    expect(await apply(edit(pair('v1', 'webs', 'side')), '--wait')).toMatchObject({ exitCode: 0 });
  });

  it('does not try a failed version again after a rename of another member', async () => {
    await begin(pair('v1', 'webs', 'side'), { observers: [] });
    await apply(pair('fails', 'webs', 'side'), '--wait');
    news();
    await apply(pair('fails', 'webs', 'helper'), '--wait');
    served.cluster.run(10_000);
    expect([webSteps(), versions()]).toEqual([[], ['v1', 'v1', 'v1']]);
    expect(updates()[0]?.halt).toBeDefined();
    expect(await apply(pair('v2', 'webs', 'helper'), '--wait')).toMatchObject({ exitCode: 0 });
    expect(versions()).toEqual(['v2', 'v2', 'v2']);
  });

  it.each([
    ['another command', (text: string) => text.replace('/opt/side', '/opt/helper')],
    ['a longer time', (text: string) => text.replace('settle: 1s', 'settle: 1s, timeout: 9min')],
  ])('tries a failed version again if the rename comes with %s', async (_, edit) => {
    await begin(pair('v1', 'webs', 'side'), { observers: [] });
    await apply(pair('fails', 'webs', 'side'), '--wait');
    news();
    await apply(edit(pair('fails', 'webs', 'helper')), '--wait');
    served.cluster.run(10_000);
    expect([webSteps()[0], versions()]).toEqual([
      expect.stringMatching('stop'),
      ['v1', 'v1', 'v1'],
    ]);
  });
});

describe('a member of a group that is still starting', { timeout: 120_000 }, () => {
  const group = (version: string): string => `resources:
${web(version)}
  middle: { agent: process, with: { command: /opt/middle } }
  last: { agent: process, with: { command: /opt/last } }
groups:
  all: { members: [web, middle, last] }`;

  async function untilStarting(text: (version: string) => string): Promise<void> {
    await begin(text('v1'), { observers: [] });
    for (const host of served.cluster.simulation.hosts)
      host.quality = { ...goodAgents, startMs: 3000 };
    await apply(text('v2'));
    until(() => steps().includes('start last alpha'));
  }

  it.each([
    ['a group', group],
    ['a copy', (version: string) => `${group(version)}\nclones:\n  alls: { of: all, ${quick} }`],
  ])('stops before the others when %s gets another change', async (_, text) => {
    await untilStarting(text);
    await apply(text('v3'));
    served.cluster.run(6000);
    expect(steps().slice(0, 3)).toEqual(['stop last alpha', 'stop middle alpha', 'stop web alpha']);
  });

  it('does not delay the recovery of a member that it needs', async () => {
    await untilStarting(group);
    served.cluster.simulation.world.kill(0, instanceId('web'), true);
    served.cluster.run(1500);
    expect(steps()).toContain('start web alpha');
  });

  const ordered = (more: string) => (version: string) =>
    `${group(version).replace(', last]', ']')}
rules:
  - together: { dependent: last, with: all }
  - order: { first: all, then: last${more} }`;

  it.each([
    ['in a group', group, ['stop last alpha', 'start last alpha']],
    [
      'in a copy',
      (version: string) => `${group(version)}\nclones:\n  alls: { of: all, max: 1, ${quick} }`,
      ['stop last alpha', 'start last alpha'],
    ],
    ['by an order', ordered(''), ['stop last alpha', 'start last alpha']],
    ['by an order without restarts', ordered(', restart: false'), []],
  ])('follows a recovery that ends before its start, %s', async (_, text, restart) => {
    await begin(text('v1'), { observers: [] });
    const { hosts, world } = served.cluster.simulation;
    const kill = (name: string): void =>
      void world.kill(0, instanceId(text('v1').includes('clones:') ? `${name}:0` : name), true);
    for (const host of hosts) host.quality = { ...goodAgents, startMs: 3000 };
    kill('last');
    until(() => steps().includes('start last alpha'));
    served.cluster.run(200);
    for (const host of hosts) host.quality = goodAgents;
    kill('web');
    served.cluster.run(8000);
    expect(steps()).toEqual([
      ...['stop middle alpha', 'stop web alpha', 'start web alpha', 'start middle alpha'],
      ...restart,
    ]);
  });
});

describe('update with a switchover', { timeout: 120_000 }, () => {
  it('continues when the clone has its number of copies without the first one', async () => {
    await begin(database('v1').replace('settle: 1s', 'settle: 5s'), { observers: [] });
    await type('resource set web with.version=v2');
    until(() => updates()[0]?.turns[0]?.phase === 'settling');
    await type(`rule never webs ${updates()[0]?.turns[0]?.node}`);
    await type('resource set webs max=2');
    untilOver();
    expect(versions().toSorted()).toEqual(['v2', 'v2', undefined]);
  });

  it('restarts the holder of the address last, after the address has moved', async () => {
    await begin(warm('v1'));
    expect(served.cluster.ownerOf('vip').id).toBe('alpha');
    expect(await apply(warm('v2'), '--wait')).toMatchObject({ exitCode: 0 });
    const move = ['stop vip alpha', 'start vip bravo'];
    expect(steps()).toEqual([...restarts('bravo', 'charlie'), ...move, ...restarts('alpha')]);
  });

  it('restarts the promoted copy last, after another one is promoted', async () => {
    await begin(database('v1'));
    const dry = await apply(database('v2'), '--dry-run');
    expect(dry.out).toMatch(/demote web:0 on alpha\n.*promote web:1 on bravo\n.*stop web:0/);
    expect(await apply(database('v2'), '--wait')).toMatchObject({ exitCode: 0 });
    const move = ['demote web alpha', 'promote web bravo'];
    expect(steps()).toEqual([...restarts('bravo', 'charlie'), ...move, ...restarts('alpha')]);
  });

  it('takes the definition of a promotable copy back only with the setting', async () => {
    await begin(database('v1'));
    const failed = await apply(database('fails'), '--wait');
    expect(failed.error).toMatch(/runs on alpha and charlie; revision \d+ does not work on bravo/);
    expect([failed.exitCode, versions()]).toEqual([UNSATISFIED, ['v1', undefined, 'v1']]);
    for (const line of ['resource cleanup webs', 'resource restart webs']) {
      await type(line);
      served.cluster.run(4000);
      expect(steps().filter((step) => /^stop .* (?:alpha|charlie)/.test(step))).toEqual([]);
    }
    expect(await apply(database('v1', ', on-fail: back'), '--wait')).toMatchObject({ exitCode: 0 });
    expect(await apply(database('fails', ', on-fail: back'), '--wait')).toMatchObject({
      exitCode: UNSATISFIED,
    });
    expect(versions()).toEqual(['v1', 'v1', 'v1']);
  });

  it('takes the definition of a single resource back only with the setting', async () => {
    const back = ', update: { on-fail: back, settle: 1s }';
    await begin(single('v1', back));
    expect(await apply(single('fails', back), '--wait')).toMatchObject({ exitCode: UNSATISFIED });
    expect(versions()).toEqual(['v1', undefined, undefined]);
    await apply(single('fails'));
    served.cluster.run(3000);
    expect(versions()).toEqual([undefined, undefined, undefined]);
  });
});

describe('the last working copy', { timeout: 120_000 }, () => {
  const breakStarts = (): void => {
    for (const host of served.cluster.simulation.hosts) host.badFiles.add('web');
  };

  it('survives a second restart with a bad file that no test finds', async () => {
    await begin(warm('v1'), { nodes: 2 });
    breakStarts();
    for (const _ of [1, 2]) {
      await type('resource restart web');
      served.cluster.run(10_000);
    }
    expect([versions(), problems()[0]?.code]).toEqual([['v1', undefined], 'update-waits']);
  });

  it('is not restarted by its check after that restart has ended the standby', async () => {
    await begin(warm('v1').replace('warm-standby', 'health: /, warm-standby'), { nodes: 2 });
    breakStarts();
    await type('resource restart web');
    served.cluster.run(3000);
    served.cluster.host(0).ports.of(HealthHost).faults = { failsChecks: true };
    served.cluster.run(5000);
    expect(versions()).toEqual(['v1', undefined]);
  });

  it('survives a second wrong secret, and gets the right one after the standby', async () => {
    await begin(warm('"secret://key"'), { nodes: 2 });
    const set = (id: string): void => {
      tell('set', { name: 'key', id });
      for (const node of ['alpha', 'bravo']) tell('held', { node, ids: [id] });
      served.cluster.run(10_000);
    };
    tell('set', { name: 'key', id: 'first' });
    breakStarts();
    for (const id of ['wrong1', 'wrong2']) set(id);
    expect(steps().filter((step) => step.endsWith('alpha'))).toEqual([]);
    for (const host of served.cluster.simulation.hosts) host.badFiles.clear();
    set('right');
    expect([steps().slice(-2), updates()]).toEqual([restarts('alpha'), []]);
  });

  it('gets the new secret if the update has ended while its node was cut off', async () => {
    await begin(clone('"secret://key"'));
    await type('resource ban webs bravo --wait');
    await type('node standby alpha --wait');
    for (const id of ['first', 'second']) tell('set', { name: 'key', id });
    tell('held', { node: 'alpha', ids: ['second'] });
    const heal = served.cluster.faults.isolate(2);
    served.cluster.run(7000);
    await type('node online alpha');
    untilOver();
    news();
    heal();
    served.cluster.run(10_000);
    expect(steps()).toEqual(restarts('charlie'));
  });

  it('gets a change while the node of its replica is off only with --together', async () => {
    await begin(database('v1'));
    await type('resource ban webs charlie --wait');
    served.cluster.host(1).powerOff();
    served.cluster.run(7000);
    expect((await type('resource set web with.version=v2 --wait')).error).toContain(
      'bravo is lost',
    );
    expect(versions()[0]).toBe('v1');
    await type('resource restart webs --together --wait');
    expect(versions()[0]).toBe('v2');
  });
});

describe('preparation of an update', { timeout: 120_000 }, () => {
  const tested = (text: string): string =>
    text.replace(' } }\n', ' }, files: { test: nginx -t } }\n');

  it('keeps a single resource while its node lacks the new version, also through a failover', async () => {
    await begin(single('v1'));
    const waits = await apply(single('absent'), '--wait');
    const reason = 'it waits, because web cannot start on alpha: this version is absent';
    expect(waits).toMatchObject({ exitCode: UNSATISFIED, error: expect.stringContaining(reason) });
    for (const line of ['status', 'why web'])
      expect((await type(line)).out.replace(/\s+/g, ' ')).toContain(reason);
    expect(steps()).toEqual([]);
    served.cluster.host(0).powerOff();
    until(() => versions()[1] === 'v1');
    served.cluster.host(0).powerOn();
    served.cluster.run(3000);
    news();
    expect(await apply(single('v2'), '--wait')).toMatchObject({ exitCode: 0 });
    expect([steps(), updates()]).toEqual([restarts('bravo'), []]);
  });

  describe('a mistyped address of a warm standby', () => {
    const site = (network: string, version = 'v1'): string =>
      warm(version).replace('10.0.0.100', `${network}100`);
    const typo = `${FOREIGN_NETWORK}0.`;
    /** The nodes on which it runs, each with the address that it was started with. */
    const addresses = (): readonly string[] => {
      const state = newestState(served.cluster.simulation) ?? expect.fail('no state');
      return state
        .facts()
        .instances.filter(({ instance, role }) => instance === 'vip' && role === 'started')
        .map(({ instance, node }) => `${node} ${state.definition(instance, node)?.parameters.ip}`);
    };

    it('leaves the working one, also through a failover, until it is corrected', async () => {
      await begin(site('10.0.0.'));
      const reason = 'it waits, because vip cannot start on alpha: it is in none of its networks';
      expect(await apply(site(typo), '--wait')).toMatchObject({
        exitCode: UNSATISFIED,
        error: expect.stringContaining(reason),
      });
      for (const line of ['status', 'why site'])
        expect((await type(line)).out.replace(/\s+/g, ' ')).toContain(reason);
      expect([steps(), addresses()]).toEqual([[], ['alpha 10.0.0.100/24']]);
      served.cluster.host(0).powerOff();
      until(() => addresses()[0] === 'bravo 10.0.0.100/24');
      served.cluster.host(0).powerOn();
      served.cluster.run(5000);
      news();
      expect(await apply(site('10.0.1.'), '--wait')).toMatchObject({ exitCode: 0 });
      expect(steps()).toEqual(['stop vip bravo', 'start vip bravo']);
      expect([addresses(), updates()]).toEqual([['bravo 10.0.1.100/24'], []]);
    });

    it('does not hold up the servers, and the advised rollback ends the wait', async () => {
      await begin(site('10.0.0.'));
      expect(await apply(site(typo, 'v2'), '--wait')).toMatchObject({ exitCode: UNSATISFIED });
      expect(versions()).toEqual(['v2', 'v2', 'v2']);
      expect(addresses()).toEqual([expect.stringContaining('10.0.0.100/24')]);
      const advice = problems()[0]?.remedies?.[1]?.command?.replace('holdfast ', '');
      expect(await type(`${advice} --yes --wait`)).toMatchObject({ exitCode: 0 });
      expect([versions(), updates()]).toEqual([['v1', 'v1', 'v1'], []]);
    });

    it('is tried with --together, which the status advises if the report is wrong', async () => {
      await begin(site('10.0.0.'));
      await apply(site(typo), '--wait');
      expect(addresses()).toEqual(['alpha 10.0.0.100/24']);
      await type(problems()[0]?.remedies?.at(-1)?.command?.replace('holdfast ', '') ?? '');
      until(() => addresses()[0] === `alpha ${typo}100/24`);
    });

    it('keeps the cluster from the previous level, which changes addresses immediately', async () => {
      await begin(site('10.0.0.'));
      await apply(site(typo), '--wait');
      const request = { kind: 'lower-level', level: 28, dryRun: false, by: 'test' } as const;
      const lower = () => served.cluster.askAndWait(0, request, 3000);
      expect(lower()).toMatchObject({ hint: expect.stringContaining('config rollback') });
      await apply(site('10.0.0.'), '--wait');
      expect(lower()).toMatchObject({ kind: 'done', changed: true });
      await apply(site('10.0.1.'));
      expect(updates()).toEqual([]);
      until(() => addresses()[0] === 'alpha 10.0.1.100/24');
    });
  });

  describe('when the voter of a pair dies in an update, the other node', () => {
    const pair = (version: string): string =>
      warm(version)
        .replace(web(version), tested(`${web(version)}\n`).trimEnd())
        .replace('warm-standby', 'overlap: allowed, warm-standby');
    const restart = (together: boolean) =>
      served.cluster.askAndWait(
        1,
        { kind: 'restart', resource: 'web', by: 'test', together },
        3000,
      );
    const server = () => served.cluster.simulation.world.kernel(1).things.get('web:1');
    const loseVoter = (): void => {
      until(() => updates()[0]?.turns.length === 1);
      served.cluster.host(0).powerOff();
      served.cluster.run(5000);
    };

    it('tests the files before a restart', async () => {
      await begin(pair('v1'), { nodes: 2 });
      await type('resource restart web');
      loseVoter();
      expect(served.cluster.status(1)?.interim?.assumed?.facts).toMatchObject({
        updates: undefined,
      });
      const before = server() ?? expect.fail('no server');
      served.cluster.host(1).badFiles.add('web');
      expect(restart(false)).toMatchObject({ kind: 'done' });
      served.cluster.run(5000);
      expect(server()).toBe(before);
      served.cluster.host(1).badFiles.clear();
      until(() => server() !== undefined && server() !== before);
    });

    it('restarts with a definition on trial only with --together', async () => {
      await begin(pair('v1'), { nodes: 2 });
      await apply(pair('v2'));
      loseVoter();
      const before = server() ?? expect.fail('no server');
      expect(restart(false)).toMatchObject({ hint: expect.stringContaining('--together') });
      expect(restart(true)).toMatchObject({ kind: 'done' });
      until(() => server() !== undefined && server() !== before);
    });
  });

  it.each([
    ['a single resource', `${single('v1')}\n`, ['alpha']],
    ['a clone', clone('v1'), ['alpha', 'bravo', 'charlie']],
  ])(
    'restarts %s only when its files pass their test, or with --together',
    async (_, text, nodes) => {
      await begin(tested(text));
      const { hosts } = served.cluster.simulation;
      const restartInVain = async (): Promise<void> => {
        for (const host of hosts) host.badFiles.add('web');
        expect((await type('resource restart web --wait')).error).toContain('its test fails');
        expect(steps()).toEqual([]);
      };
      await restartInVain();
      for (const host of hosts) host.badFiles.clear();
      untilOver();
      expect(steps().toSorted()).toEqual(restarts(...nodes).toSorted());
      await restartInVain();
      await type(problems()[0]?.remedies?.at(-1)?.command?.replace('holdfast ', '') ?? '');
      until(() => versions()[0] === undefined);
    },
  );

  it.each([
    ['a single resource', single],
    ['a promotable clone', database],
  ])('takes back a version of %s that never ran', async (_, textOf) => {
    await begin(textOf('v1'));
    const before = versions();
    const failed = await apply(textOf('invalid'), '--wait');
    expect(failed.error).toMatch(/this version is invalid. Now revision \d+ runs on alpha/);
    expect([failed.exitCode, versions()]).toEqual([UNSATISFIED, before]);
  });

  const two = (first: string, second: string, tie: string): string =>
    `${single(second)}\n  db: { agent: process, with: { command: db ${first} } }\n${tie}`;

  it('takes a group back only if no changed member has run', async () => {
    const group = 'groups:\n  shop: { members: [db, web] }';
    await begin(two('v1', 'v1', group));
    await apply(two('invalid', 'v2', group), '--wait');
    expect(versions()[0]).toBe('v1');
    await apply(two('v2', 'invalid', group));
    served.cluster.run(3000);
    expect([versions().filter(Boolean), updates()]).toEqual([[], []]);
  });

  it('restarts related resources of one change together, and each once', async () => {
    const order = 'rules:\n  - order: { first: db, then: web }';
    await begin(two('v1', 'v1', order));
    await apply(two('v2', 'v2', order), '--wait');
    expect(steps().map((it) => it.replace(/ \w+$/, ''))).toEqual([
      'stop web',
      'stop db',
      'start db',
      'start web',
    ]);
    await apply(two('v3', 'absent', order), '--wait');
    expect(steps()).toEqual([]);
  });

  it('restarts a single resource immediately until all nodes are upgraded', async () => {
    await begin(single('v1'), { level: 18 });
    await apply(single('absent'));
    until(() => versions()[0] === undefined);
  });

  it('advises the rollback of one part, and a whole rollback names what it removes', async () => {
    await begin(`part: shop\n${single('v1')}`);
    const former = served.status.configVersion;
    await apply(`part: shop\n${single('invalid')}`, '--wait');
    await apply(
      'part: books\nresources:\n  db: { agent: process, with: { command: db } }',
      '--wait',
    );
    news();
    // The advice is of the form `holdfast config rollback 41 --part shop`.
    const advice = problems()[0]?.next?.replace('holdfast ', '');
    expect(await type(`${advice} --wait`)).toMatchObject({ exitCode: 0 });
    expect([steps(), problems()]).toEqual([[], []]);
    expect((await type(`config rollback ${former} --part books`)).error).toContain(
      "has no part 'books'",
    );
    expect((await type(`config rollback ${former}`)).error).toMatch(/removes .*db/);
    const { out } = await type(`config rollback ${former} --yes`);
    expect(out).toMatch(/removes .*db.*\nstops db/);
  });
});
