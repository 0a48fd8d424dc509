/** A failed check says something about the service only if the node that asks can see. These controls run after failures alone. */

import { readFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { availableParallelism } from 'node:os';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Endpoint, Finding, Question } from '../../../model/health/question.ts';
import { ask } from '../../../runtime/checks/ask.ts';
import type { HealthAnswer } from '../model/protocol.ts';

/** A kernel reacts to a connection request within this time, whatever its programs do. */
const CONTROL_MS = 150;
/** Other traffic of the host can hide that a packet was dropped, so there are several tries. */
const TRIES = 3;
/** A host is saturated with more runnable tasks than this for each processor. */
const RUNNABLE_MAX = 2;

type Failed = Finding & { readonly kind: 'failed' };
type Controlled = Pick<HealthAnswer, 'finding' | 'isSaturated' | 'isVague'>;

/** @param control as in `Asking`; undefined: the server is on this node */
export async function controlled(
  question: Question,
  finding: Failed,
  control: Endpoint | undefined,
): Promise<Controlled> {
  const { cause } = finding;
  const isSaturated = (cause === 'no-answer' || cause === 'no-connection') && isHostSaturated();
  // A connection that stands proves the way. DNS has none.
  const isUnconnected =
    ['no-connection', 'refused', 'unreachable'].includes(cause) ||
    (question.kind === 'dns' && cause === 'no-answer');
  if (!isUnconnected) return { finding, isSaturated };
  const [text, isReached] = await Promise.all([
    blindness(question, control !== undefined),
    // The packets of this control must not be counted with those of the other.
    control === undefined || nextTurns(TRIES + 1).then(() => reacts(control)),
  ]);
  if (text !== undefined) return { finding: { kind: 'unasked', cause: 'no-route', text } };
  return { finding, isSaturated, isVague: !isReached };
}

/** Why this node cannot ask: its own firewall or route keeps the question or the answer back. Undefined: nothing is found. */
export async function blindness(
  question: Question,
  isRemote: boolean,
): Promise<string | undefined> {
  if (question.kind === 'command' || 'socket' in question.to) return undefined;
  const { to } = question;
  const probe: Question =
    question.kind === 'dns' ? question : { kind: 'port', to, timeoutMs: CONTROL_MS };
  for (let tries = 0; tries < TRIES; tries += 1) {
    if (!(await leavesHost(probe, isRemote)))
      return 'its own firewall or route keeps the packets back';
  }
  if (!isRemote || question.kind === 'dns') return undefined;
  const loopback = { host: isIPv6(to.host) ? '::1' : '127.0.0.1', port: to.port };
  return (await reacts(loopback))
    ? undefined
    : `port ${to.port} does not react on this node either`;
}

/** Whether a kernel accepts or refuses a connection. */
async function reacts(to: Endpoint): Promise<boolean> {
  const finding = await ask({ kind: 'port', to, timeoutMs: CONTROL_MS });
  return finding.kind === 'passed' || (finding.kind === 'failed' && finding.cause === 'refused');
}

/**
 * The kernel reports no error when netfilter drops a connection request. But it counts packets behind netfilter, within the system
 * call that sends them: if the count stands still, the request has certainly not left.
 */
async function leavesHost(probe: Question, isRemote: boolean): Promise<boolean> {
  const stop = new AbortController();
  // The order of the reads makes packets of other programs count as sent.
  const sentBefore = sentPackets();
  const loopedBefore = isRemote ? loopedPackets() : 0;
  void ask(probe, stop.signal);
  await nextTurn();
  const looped = isRemote ? loopedPackets() - loopedBefore : 0;
  const sent = sentPackets() - sentBefore;
  stop.abort();
  return Number.isNaN(sent - looped) || sent > looped;
}

async function nextTurns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn += 1) await nextTurn();
}

/** Linux before 6.7 has no `OutTransmits`, and counts `OutRequests` at that place. NaN: not known. */
function sentPackets(): number {
  const [names = [], values = []] = read('/proc/net/snmp')
    .split('\n', 2)
    .map((line) => line.split(' '));
  const name = names.includes('OutTransmits') ? 'OutTransmits' : 'OutRequests';
  const [, ipv6 = 0] = new RegExp(`^Ip6${name}\\s+(\\d+)`, 'm').exec(read('/proc/net/snmp6')) ?? [];
  return Number(values[names.indexOf(name)]) + Number(ipv6);
}

/** Packets to this host itself, such as the answer of a rule that rejects. */
function loopedPackets(): number {
  return Number(/^\s*lo:\s*(?:\d+\s+){9}(\d+)/m.exec(read('/proc/net/dev'))?.[1]);
}

function isHostSaturated(): boolean {
  const runnable = Number(/ (\d+)\//.exec(read('/proc/loadavg'))?.[1]);
  return runnable > RUNNABLE_MAX * availableParallelism();
}

/** These files are in memory, and the packets must be counted within one turn of the event loop. */
function read(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
