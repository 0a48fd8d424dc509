import { join } from 'node:path';
import type { Host } from '../lab/host.ts';
import { nodePath } from '../lab/project.ts';
import { installWeb } from '../lab/web.ts';
import { accountOf } from './account.ts';
import { agentUnit, holdfast, linkFlags, startAgent, type TestCluster } from './cluster.ts';
import { builtPrograms } from './programs.ts';

const witnessFiles = ['/var/lib/holdfast-witness', '/run/holdfast-witness'] as const;
const votesMs = 60_000;

/** Starts the shared witness as its service does: as an ordinary user, with the priority of an agent. */
export async function startWitness(host: Host): Promise<void> {
  await host.execOrThrow(['install', '-d', '-m', '700', '-o', 'nobody', ...witnessFiles]);
  const setpriv = ['setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups'];
  const user = ['nice', '-n', '-10', ...setpriv];
  await host.startUnit({
    name: 'holdfast-witness',
    argv: [...user, nodePath, join(await builtPrograms(), 'witness.js')],
    restart: 'always',
    restartDelayMs: 100,
  });
}

/** Creates a cluster of two hosts, with the shared witness on a third one as its other voter. */
export async function createWitnessedPair(
  cluster: TestCluster,
  names: readonly [string, string],
  witness: Host,
  config: string,
): Promise<void> {
  const first = cluster.host(names[0]);
  const second = cluster.host(names[1]);
  await Promise.all([installWeb(first), installWeb(second)]);
  const name = /^cluster: (\S+)/.exec(config)?.[1] ?? '';
  const init = ['cluster', 'init', name, ...linkFlags(first), '--file=-'];
  await holdfast(first, init, { input: config });
  await startAgent(first, await agentUnit());
  await cluster.until('the first node is a member', ({ lease }) => lease.standing, { host: first });
  const input = await holdfast(first, ['cluster', 'token']);
  await holdfast(second, ['cluster', 'join', '-', ...linkFlags(second)], { input });
  await startAgent(second, await agentUnit());
  await addWitness(first, witness);
  const hasWitness = { host: first, timeoutMs: votesMs };
  await cluster
    .until(`${name} has three voters`, ({ raft }) => raft.voters.length === 3, hasWitness)
    .catch(async (error: unknown) => {
      const clusters = await holdfast(witness, ['witness', 'list', '--json']);
      throw new Error(`${error}\n${clusters}\n${await accountOf(cluster.lab)}`);
    });
  await cluster.until(`${name} has settled`, ({ settled }) => settled, { host: first });
}

/** By token, as without SSH. */
export async function addWitness(node: Host, witness: Host): Promise<void> {
  const input = await holdfast(node, ['cluster', 'token']);
  const join = ['witness', 'join', '-', '--node=witness', ...linkFlags(witness)];
  await holdfast(witness, join, { input });
}
