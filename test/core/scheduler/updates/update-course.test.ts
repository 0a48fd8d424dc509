import { describe, expect, it } from 'vitest';
import { schedule } from '../../../../src/core/scheduler/schedule.ts';
import { ClusterState } from '../../../../src/core/store/cluster-state.ts';
import { nextOrders } from '../../../../src/core/transition/next-orders.ts';
import { catalogOf } from '../../../../src/features/services/state/catalog.ts';
import { services } from '../../../../src/features/services/state.ts';
import type { Unstamped } from '../../../../src/forecast/dry-run.ts';
import type { Command } from '../../../../src/model/command.ts';
import type { ClusterConfig } from '../../../../src/model/config.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';
import { linkId, nodeId, resourceId } from '../../../../src/model/ids.ts';
import { UPDATE_LEVEL } from '../../../../src/model/levels.ts';
import { NOT_RUNNING } from '../../../../src/model/status.ts';

const nodes = ['alpha', 'bravo', 'charlie', 'delta'].map(nodeId);
const STEP_MS = 250;

function configOf(version: string, rest: string): ClusterConfig {
  const read = readConfig(`cluster: test
resources:
  web: { agent: "ocf:heartbeat:nginx", with: { version: ${version} } }
${rest}`);
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  return read.config;
}

/** A store and its leader, with operations that succeed within a step. */
class Bench {
  readonly state = new ClusterState();
  readonly #rest: string;
  #wallMs = 1_700_000_000_000;
  readonly #reloadable: readonly string[];

  constructor(rest: string, reloadable: readonly string[] = []) {
    this.#rest = rest;
    this.#reloadable = reloadable;
    const config = configOf('v1', rest);
    const first = { node: nodeId('alpha'), level: UPDATE_LEVEL, source: undefined };
    this.apply({
      kind: 'bootstrap',
      clusterId: 'id',
      config,
      secrets: { datagramKeys: [] },
      ...first,
    });
    for (const [at, node] of nodes.entries()) {
      const addresses = [{ link: linkId('net0'), host: `10.0.0.${at + 1}`, port: 7400 }];
      this.apply({ kind: 'add-node', node, addresses, tokenId: undefined });
      const program = { version: '', level: UPDATE_LEVEL };
      this.apply({ kind: 'join', node, previous: 0, addresses, selfStopMs: 500, ...program });
    }
    this.run(5000);
  }

  apply(command: Unstamped<Command>): void {
    this.state.apply({ ...command, atMs: this.#wallMs } as Command, this.state.index + 1);
  }

  change(version: string, rest: string = this.#rest): void {
    const config = configOf(version, rest);
    const ifVersion = this.state.configVersion;
    this.apply({ kind: 'configure', config, ifVersion, source: undefined, by: '', what: '' });
  }

  kill(name: string): void {
    const node = nodeId(name);
    const incarnation = this.state.member(node)?.incarnation ?? 0;
    const death = { kind: 'failure', action: 'exit', exitCode: NOT_RUNNING, reason: '' } as const;
    for (const { instance, assignment } of this.state.instancesOn(node)) {
      if (assignment !== undefined)
        this.apply({ ...death, node, incarnation, instance, assignment });
    }
  }

  /** Returns the orders, those of one decision in one text. */
  run(ms: number): readonly string[] {
    const rounds: string[] = [];
    for (const endMs = this.#wallMs + ms; this.#wallMs < endMs; this.#wallMs += STEP_MS) {
      const plan = schedule(this.state.schedulerInput(this.#wallMs) ?? expect.fail('no input'));
      for (const command of plan.updateCommands ?? []) this.apply(command);
      const orders = nextOrders(plan, this.state.facts());
      if (orders.length === 0) continue;
      this.apply({ kind: 'order', decision: this.state.index, orders });
      rounds.push(
        orders.map((it) => `${it.action} ${it.instance.split(':')[0]} ${it.node}`).join(', '),
      );
      for (const { id: order, node, incarnation, action, instance } of [...this.state.orders()]) {
        const isBad = this.state.definition(instance, node)?.parameters.version === 'bad';
        const exitCode = action === 'probe' ? NOT_RUNNING : Number(action === 'start' && isBad);
        const end = { status: 'done', exitCode, reason: '', durationMs: 0 } as const;
        this.apply({
          kind: 'result',
          order,
          node,
          incarnation,
          reloadable: this.#reloadable,
          ...end,
        });
      }
    }
    return rounds;
  }

  /** The nodes to which clients are sent. */
  get listed(): readonly (string | undefined)[] {
    const { config = expect.fail('no configuration'), sections } = this.state;
    const facts = this.state.facts();
    const catalog = catalogOf({ clusterId: '', config, facts, services: sections.of(services) });
    return catalog.instances.filter(({ status }) => status === 'passing').map(({ node }) => node);
  }
}

const restarts = (...names: readonly string[]): readonly string[] =>
  names.flatMap((node) => [`stop web ${node}`, `start web ${node}`]);
const plain = 'clones:\n  webs: { of: web }';
const served = `${plain}\nservices:\n  web: { of: webs, port: 8080 }`;
const farm = `${served}\nfarms:\n  shop: { on: [alpha, bravo], listen: [10.0.0.100/24:80], to: web }`;

describe('course of an update', () => {
  it('takes a copy off the list before its stop, and gives it clients before the next one leaves', () => {
    const bench = new Bench(served);
    bench.change('v2');
    expect([bench.run(750), bench.listed]).toEqual([[], ['bravo', 'charlie', 'delta']]);
    expect([bench.run(4000), bench.listed]).toEqual([restarts('alpha'), nodes]);
  });

  it('reloads one copy after the other if the agent can take the change over', () => {
    const bench = new Bench(plain, ['version']);
    bench.change('v2');
    expect(bench.run(4000)).toEqual(['reload web alpha']);
    expect(bench.run(30_000)).toEqual(nodes.slice(1).map((node) => `reload web ${node}`));
    expect(bench.state.facts().updates).toBeUndefined();
  });

  it('always leaves a copy, however many may restart together', () => {
    const bench = new Bench('clones:\n  webs: { of: web, update: 9 }');
    bench.change('v2');
    const three = (action: string): string =>
      ['alpha', 'bravo', 'charlie'].map((node) => `${action} web ${node}`).join(', ');
    expect(bench.run(30_000)).toEqual([three('stop'), three('start'), ...restarts('delta')]);
  });

  it('starts the copies of a resource that becomes a clone with the new definition', () => {
    const bench = new Bench('');
    bench.change('v2', plain);
    bench.run(2000);
    expect(bench.state.facts().updates).toBeUndefined();
    const copies = bench.state.facts().instances.filter(({ role }) => role === 'started');
    const versions = copies.map(
      (it) => bench.state.definition(it.instance, it.node)?.parameters.version,
    );
    expect(versions).toEqual(nodes.map(() => 'v2'));
  });

  it('takes the copies of a unique clone one after the other', () => {
    const bench = new Bench('clones:\n  webs: { of: web, unique: true, max: 2 }');
    bench.change('v2');
    expect(bench.run(30_000)).toEqual(restarts('alpha', 'bravo'));
  });

  it('leaves a node that is behind for later, and orders nothing there', () => {
    const bench = new Bench(plain);
    const node = nodeId('alpha');
    const mark = {
      kind: 'behind',
      node,
      incarnation: bench.state.member(node)?.incarnation ?? 0,
    } as const;
    bench.apply({ ...mark, cause: 'disk-hangs' });
    bench.change('v2');
    expect(bench.run(40_000)).toEqual(restarts('bravo', 'charlie', 'delta'));
    bench.apply({ ...mark, cause: undefined });
    expect(bench.run(10_000)).toEqual(restarts('alpha'));
  });

  it('takes no second copy while the first cannot start because its node is behind', () => {
    const bench = new Bench(plain);
    const node = nodeId('alpha');
    const incarnation = bench.state.member(node)?.incarnation ?? 0;
    bench.change('v2');
    const first: string[] = [];
    for (let i = 0; i < 20 && first.length === 0; i += 1) first.push(...bench.run(STEP_MS));
    expect(first).toEqual(['stop web alpha']);
    bench.apply({ kind: 'behind', node, incarnation, cause: 'disk-hangs' });
    expect(bench.run(40_000)).toEqual([]);
    bench.apply({ kind: 'behind', node, incarnation, cause: undefined });
    expect(bench.run(40_000)).toEqual(restarts('alpha', 'bravo', 'charlie', 'delta').slice(1));
  });

  it('moves the address of a farm before its balancer restarts', () => {
    const bench = new Bench(farm);
    bench.apply({ kind: 'wish', wish: { kind: 'restart', resource: resourceId('shop') }, by: '' });
    expect(bench.run(30_000)).toEqual([
      'stop shop-balancer bravo',
      'start shop-balancer bravo',
      'stop shop-10.0.0.100 alpha',
      'start shop-10.0.0.100 bravo',
      'stop shop-balancer alpha',
      'start shop-balancer alpha',
    ]);
  });

  it('goes back if all balancers find the changed copy down', () => {
    const bench = new Bench(farm);
    bench.change('v2');
    bench.run(3000);
    const report = (state: string): void => {
      const backEnds = [{ address: '10.0.0.1:8080', state, reason: 'HTTP status 500' }];
      for (const node of ['alpha', 'bravo']) {
        const command = { kind: 'report', farm: 'shop', node, backEnds };
        bench.apply({ kind: 'section', section: 'farms', command, by: node });
      }
    };
    report('down');
    expect(bench.run(22_000)).toEqual(restarts('alpha'));
    report('up');
    expect(bench.run(60_000)).toEqual([]);
    expect(bench.state.facts().updates?.[0]?.halt).toMatchObject({
      text: expect.stringContaining('the farm shop finds it down (HTTP status 500)'),
      isPaused: false,
    });
  });

  it('takes no second copy while the first keeps a definition that fails', () => {
    const bench = new Bench('clones:\n  webs: { of: web, update: { on-fail: stop, settle: 1s } }');
    const resource = resourceId('webs');
    bench.change('bad');
    const orders = [...bench.run(6000)];
    bench.apply({ kind: 'cleanup', resource, node: undefined, by: '' });
    orders.push(...bench.run(8000));
    bench.apply({ kind: 'wish', wish: { kind: 'restart', resource }, by: '' });
    orders.push(...bench.run(8000));
    expect(orders.filter((order) => /bravo|charlie|delta/.test(order))).toEqual([]);
    bench.change('v2');
    expect(bench.run(20_000).slice(-6)).toEqual(restarts('bravo', 'charlie', 'delta'));
    expect(bench.state.facts().updates).toBeUndefined();
  });

  it('restarts one copy at a time after a late failure has left two with a turn', () => {
    const bench = new Bench('clones:\n  webs: { of: web, update: { on-fail: stop } }');
    bench.change('v2');
    expect(bench.run(11_000)).toEqual(restarts('alpha', 'bravo'));
    bench.kill('alpha');
    bench.run(3000);
    expect(bench.state.facts().updates?.[0]?.turns).toHaveLength(2);
    bench.change('v3');
    expect(bench.run(40_000)).toEqual(restarts('bravo', 'alpha', 'charlie', 'delta'));
  });

  it('gives a second change to a copy that has failed with the first before the one in its turn', () => {
    const bench = new Bench('clones:\n  webs: { of: web, update: { on-fail: stop } }');
    bench.change('v2');
    bench.run(11_000);
    bench.change('v3');
    bench.kill('alpha');
    expect(bench.run(40_000)).toEqual(restarts('alpha', ...nodes));
  });

  it('is the same after a snapshot', () => {
    const bench = new Bench(plain);
    bench.change('v2');
    bench.run(9000);
    const copy = ClusterState.restore(bench.state.snapshot());
    expect(copy.changes()).toEqual(bench.state.changes());
    expect(copy.snapshot()).toBe(bench.state.snapshot());
  });
});
