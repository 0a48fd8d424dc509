/** A failed check says something about the service only if the node that asks can see. These controls run after failures alone. */

import { isIPv6 } from 'node:net';
import { availableParallelism, networkInterfaces } from 'node:os';
import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import type { Endpoint, Finding, Question } from '../../../model/health/question.ts';
import { ask } from '../../../runtime/checks/ask.ts';
import { withNetwork } from '../../../runtime/kernel/network.ts';
import type { HealthAnswer } from '../model/protocol.ts';
import { droppedPackets, loopedPackets, runnableTasks, sentPackets } from './kernel-counts.ts';

/** A kernel in the same network reacts to a connection request within this time, whatever its programs do. */
const CONTROL_MS = 60;
/** The same for one on another site. A control that passes does not wait for this. */
const REACTION_MS = 250;
/** Other traffic of the host can hide that a packet was dropped, so several are sent. */
const PROBES = 3;
/** A host is saturated with more runnable tasks than this for each processor. */
const RUNNABLE_MAX = 2;
/** Many tasks may wake up together on an idle host, so the count must stay high in samples that are this far apart. */
const SAMPLES = 5;
const SAMPLE_GAP_MS = 15;

type Failed = Finding & { readonly kind: 'failed' };
type Controlled = Pick<HealthAnswer, 'finding' | 'isSaturated' | 'isVague'>;

/** @param peer as in `Asking`; undefined: the server is on this node */
export async function controlled(
  question: Question,
  finding: Failed,
  peer: readonly Endpoint[] | undefined,
  signal: AbortSignal,
): Promise<Controlled> {
  const { cause } = finding;
  // Connections are accepted by the kernel, which needs no turn on a processor.
  const isSaturated = cause === 'no-answer' && (await staysSaturated());
  // A connection that stands proves the way. DNS has none.
  const isUnconnected =
    ['no-connection', 'refused', 'unreachable'].includes(cause) ||
    (question.kind === 'dns' && cause === 'no-answer');
  if (!isUnconnected || question.kind === 'command' || 'socket' in question.to)
    return { finding, isSaturated };
  const { to } = question;
  const probe: Question =
    question.kind === 'dns'
      ? { ...question, timeoutMs: CONTROL_MS }
      : { kind: 'port', to, timeoutMs: CONTROL_MS };
  const text = await ownFault(probe, to, peer !== undefined);
  if (text !== undefined) return { finding: { kind: 'unasked', cause: 'no-route', text } };
  return {
    finding,
    isSaturated,
    isVague: peer !== undefined && !(await isWayOpen(to.host, peer, signal)),
  };
}

async function staysSaturated(): Promise<boolean> {
  for (let sample = 1; runnableTasks() > RUNNABLE_MAX * availableParallelism(); sample += 1) {
    if (sample === SAMPLES) return true;
    await pause(SAMPLE_GAP_MS);
  }
  return false;
}

/** How this node keeps the question or the answer back. Undefined: nothing is found. */
async function ownFault(
  probe: Question,
  to: Endpoint,
  isRemote: boolean,
): Promise<string | undefined> {
  const own = isRemote ? Object.values(networkInterfaces()).flat() : [];
  if (own.some((it) => it?.address === to.host)) return `it has ${to.host} itself`;
  const droppedBefore = droppedPackets();
  const probes: Promise<Finding>[] = [];
  while (probes.length < PROBES) {
    const hasLeft = countFromNow(isRemote);
    probes.push(ask(probe));
    await nextTurn();
    if (!hasLeft()) return 'its own firewall or route keeps the packets back';
  }
  if (!isRemote) return undefined;
  await Promise.all(probes);
  if (droppedPackets() - droppedBefore >= PROBES)
    return 'its own firewall drops packets that may be the answers';
  const loopback = { host: isIPv6(to.host) ? '::1' : '127.0.0.1', port: to.port };
  const isClosed = probe.kind === 'port' && !(await reacts(loopback));
  return isClosed ? `port ${to.port} does not react on this node either` : undefined;
}

/**
 * The kernel reports no error when netfilter drops a connection request. But it counts packets behind netfilter, within the system
 * call that sends them. The result says whether a packet may have left since; if not, the request was certainly dropped.
 */
function countFromNow(isRemote: boolean): () => boolean {
  const looped = (): number => (isRemote ? loopedPackets() : 0);
  // The order of the reads makes packets of other programs count as sent.
  const before = sentPackets() - looped();
  return () => {
    const loopedAfter = looped();
    return !(sentPackets() - loopedAfter <= before);
  };
}

/** Whether packets for the floating address reach its node: another port reacts there, or at a node address with the same MAC. */
async function isWayOpen(
  address: string,
  peer: readonly Endpoint[],
  signal: AbortSignal,
): Promise<boolean> {
  const [{ port } = { port: undefined }] = peer;
  if (port !== undefined && (await reacts({ host: address, port }))) return true;
  // The checks of a lost node are cancelled by now.
  if (signal.aborted) return false;
  const [way, neighbours = []] = await withNetwork((network) =>
    Promise.all([network.wayTo(address), network.neighbours()]),
  ).catch(() => []);
  if (way?.isDirect !== true) return false;
  const macOf = (host: string): string | undefined =>
    neighbours.find((it) => it.address === host && it.device === way.device)?.mac;
  const twin = peer.find(({ host }) => macOf(host) !== undefined && macOf(host) === macOf(address));
  return twin !== undefined && (await reacts(twin));
}

/** Whether a kernel accepts or refuses a connection. */
async function reacts(to: Endpoint): Promise<boolean> {
  const finding = await ask({ kind: 'port', to, timeoutMs: REACTION_MS });
  return finding.kind === 'passed' || (finding.kind === 'failed' && finding.cause === 'refused');
}
