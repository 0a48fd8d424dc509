import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Host } from '../sim/host.ts';
import { ServedCluster } from './support/served-cluster.ts';
import { configOf } from './support/status-fixture.ts';

const device = (node: string): string =>
  `    power-${node}: { agent: fence_sim, nodes: { ${node}: ${node} } }\n`;
const site = `cluster: simulated
resources:
  web: { agent: "systemd:nginx" }
`;
const fenced = `${site}fencing:\n  devices:\n${device('alpha')}${device('bravo')}`;
const off = 'options: { two-node: false, takeover: lease }\n';

let served: ServedCluster;
beforeEach(async () => {
  served = await ServedCluster.start({ nodes: 2, protection: 'pair' });
});
afterEach(() => served.stop());

const apply = (text: string, ...flags: readonly string[]) => {
  const file = join(served.directory, 'cluster.yaml');
  writeFileSync(file, text);
  return served.run('apply', '--yes', '-f', file, ...flags);
};
const voters = (): readonly string[] => served.status.raft.voters;
const until = (isSo: () => boolean): boolean =>
  served.cluster.simulation.waitFor(20_000, isSo, 100);
const isWhole = (): boolean =>
  [0, 1].every((host) => served.cluster.status(host)?.twoNode?.why.kind === 'pledged');

/** The node with the vote loses its power. Whether the other one runs the web server afterwards. */
function survivesLossOf(host: Host): boolean {
  const other = served.cluster.otherThan(host).index;
  host.powerOff();
  return until(() => served.cluster.ownersOf('web').includes(other));
}

describe('two nodes with a fence device each', () => {
  test('survive the failure of either, without a word about it in their file', async () => {
    await apply(`${fenced}${off}`, '--wait');
    expect(until(() => voters().length === 1)).toBe(true);
    const { out } = await apply(fenced, '--wait');
    expect(out).toContain(
      'either node may fail: the other one runs all services once a fence device has confirmed that it is off\n',
    );
    expect(until(isWhole)).toBe(true);
    expect((await served.run('doctor')).out).toContain('either node may fail');
    expect(survivesLossOf(served.cluster.ownerOf('web'))).toBe(true);
  });

  test('stop everything with their only voter if the file wants it so, and apply says it', async () => {
    const { out } = await apply(`${fenced}${off}`, '--wait');
    expect(out).toMatch(
      /^if (alpha|the node that votes) fails, all services stop until it is back$/m,
    );
    expect(out).toContain(
      '  - use your fence devices: holdfast set two-node=true takeover=fencing on-lease-lost=keep\n',
    );
    expect(until(() => voters().length === 1)).toBe(true);
    // The ways out are named once.
    const again = await apply(`${fenced}${off}`.replace('nginx', 'apache2'), '--wait');
    expect(again.out).toMatch(/^if alpha fails, all services stop until it is back$/m);
    expect(again.out).not.toContain('  - ');
  });

  test('keep their mode after an upgrade from the first release, until they ask for the other one', async () => {
    // What an agent of the first release made of that text.
    const { config } = { config: configOf(`${fenced}${off}`) };
    const { configVersion: ifVersion } = served.status;
    const by = { by: 'root', what: 'apply', dryRun: false };
    const request = { kind: 'configure', config, source: fenced, ifVersion, ...by } as const;
    expect(served.cluster.askAndWait(0, request, 5000)).toMatchObject({ kind: 'done' });
    expect(until(() => voters().length === 1)).toBe(true);

    expect((await apply(fenced.replace('nginx', 'apache2'), '--wait')).exitCode).toBe(0);
    expect((await served.run('resource', 'set', 'web', 'restarts=5', '--wait')).exitCode).toBe(0);
    served.cluster.run(5000);
    expect(voters()).toEqual(['alpha']);
    expect(served.status.options).toMatchObject({ twoNode: false, takeover: 'lease' });
    const { out } = await served.run('status');
    const [remedy = ''] = /(?<=your fence devices: holdfast ).*/.exec(out) ?? [];
    expect((await served.run(...remedy.split(' '), '--wait')).exitCode).toBe(0);
    expect(until(isWhole)).toBe(true);
  });
});
