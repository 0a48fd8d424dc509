import { describe, expect, it } from 'vitest';
import { AskedNodes, withAskedNodes } from '../../src/daemon/asked-nodes.ts';
import type { ClusterConfig } from '../../src/model/config.ts';
import { type FenceDevice, noFencing } from '../../src/model/fencing/fencing.ts';
import type { ListedPlug } from '../../src/runtime/fence/fence-agents.ts';
import { device } from '../core/fencing/fence-world.ts';
import { alpha, beta, configOf, gamma, StoreWorld } from '../core/store/store-world.ts';

const hypervisor: FenceDevice = { ...device('virt'), asksNodes: true };
const plugs: readonly ListedPlug[] = [
  { plug: 'ALPHA', aliases: [] },
  { plug: '1234-5678', aliases: ['beta.example.org'] },
  { plug: 'gamma2', aliases: ['other'] },
];

function listing(answer: readonly ListedPlug[] | string) {
  return {
    list: async (): Promise<ListedPlug[]> => {
      if (typeof answer === 'string') throw new Error(answer);
      return [...answer];
    },
  };
}

function configWith(...devices: readonly FenceDevice[]): ClusterConfig {
  return { ...configOf(), fencing: { ...noFencing, devices } };
}

describe('a device that knows itself whom it can fence', () => {
  it('is written down with the members that it lists, by name, alias or first part of it', async () => {
    const ipmi = device('ipmi', gamma);
    const members = [alpha, beta, gamma];
    const found = await withAskedNodes(
      configWith(hypervisor, ipmi),
      undefined,
      members,
      listing(plugs),
    );
    expect(found.problems).toEqual([]);
    const targets = [
      { node: alpha, plug: 'ALPHA' },
      { node: beta, plug: '1234-5678' },
    ];
    expect(found.config.fencing?.devices).toEqual([{ ...hypervisor, targets }, ipmi]);
  });

  it('never calls one node by the name of another, also where it lists them in one line', async () => {
    const listed = listing([{ plug: 'alpha', aliases: ['beta.example.org', 'off'] }]);
    const found = await withAskedNodes(configWith(hypervisor), undefined, [alpha, beta], listed);
    expect(found.config.fencing?.devices[0]?.targets).toEqual([
      { node: alpha, plug: 'alpha' },
      { node: beta, plug: 'beta.example.org' },
    ]);
  });

  it('is refused where it lists none, or does not answer', async () => {
    const ask = (answer: readonly ListedPlug[] | string) =>
      withAskedNodes(configWith(hypervisor), undefined, [alpha], listing(answer));
    expect((await ask([])).problems).toMatchObject(
      [
        { path: ['fencing', 'devices', 'virt', 'nodes'], message: /lists no node of this cluster/ },
      ].map((item) => ({ ...item, message: expect.stringMatching(item.message) })),
    );
    const [silent] = (await ask('wrong password')).problems;
    expect(silent?.message).toContain('wrong password');
  });

  it('keeps what it said before where it does not answer now', async () => {
    const before = configWith({ ...hypervisor, targets: [{ node: alpha, plug: 'a' }] });
    const found = await withAskedNodes(configWith(hypervisor), before, [alpha], listing('late'));
    expect(found).toEqual({ config: before, problems: [] });
  });

  it('is asked again by a node that joins and is not listed, and not again immediately', async () => {
    const world = new StoreWorld(
      configWith({ ...hypervisor, targets: [{ node: alpha, plug: 'a' }] }),
    );
    const state = {
      config: world.state.config,
      configSource: 'cluster: test',
      configVersion: 4,
      member: world.state.member.bind(world.state),
      members: world.state.members.bind(world.state),
    };
    const said: unknown[] = [];
    const asked = new AskedNodes({
      self: beta,
      agents: listing(plugs),
      configure: (request) => said.push(request),
      now: () => 0,
    });
    await asked.look(state);
    expect(said).toEqual([]); // It is no member yet.
    world.join(alpha, beta);
    await asked.look(state);
    await asked.look(state);
    expect(said).toMatchObject([{ kind: 'configure', ifVersion: 4, by: 'beta' }]);
    expect(JSON.stringify(said)).toContain('1234-5678');
  });
});
