import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { endText } from '../../../../base/program-end.ts';
import { readStatuses } from '../../../../model/health/health-form.ts';
import type { Finding, Question } from '../../../../model/health/question.ts';
import type { AddressPort } from '../../../../model/network/address-port.ts';
import { isIpv4 } from '../../../../model/network/ip-address.ts';
import { ask } from '../../../../runtime/checks/ask.ts';
import { sendDatagram } from '../../../../runtime/checks/ask-dns.ts';
import { attempt } from '../../../../runtime/checks/attempt.ts';
import { runProgram } from '../../../../runtime/run-program.ts';
import { REFUSED } from '../../core/udp-balancer.ts';
import type { UdpPlan } from '../../core/udp-plan.ts';

/** Why a back end does not work; undefined: it works. */
type Failure = string | undefined;

/** A refusal arrives within this time of the answer to a ping that was sent later. */
const REFUSAL_MS = 20;
/** `ping` may take this much longer than its own limit on a busy host. */
const PING_START_MS = 5000;

export async function checkBackEnd(target: AddressPort, plan: UdpPlan): Promise<Failure> {
  try {
    const obstacle = forwardingObstacle(target.address);
    if (obstacle !== undefined) return obstacle;
    const question = questionOf(target, plan);
    if (question === undefined)
      return await askPort(target, plan.check.timeoutMs ?? plan.connectMs);
    return failureOf(await ask(question), question.kind === 'dns');
  } catch (error) {
    return (error as Error).message;
  }
}

/** Undefined: the farm has no check. */
function questionOf(target: AddressPort, { check, connectMs }: UdpPlan): Question | undefined {
  const { dns, http, https, status, host, port, timeoutMs = connectMs } = check;
  if (dns !== undefined) {
    const to = { host: target.address, port: target.port };
    // A server that works may well say that the name does not exist.
    return { kind: 'dns', to, name: dns, type: 'SOA', needs: 'verdict', timeoutMs };
  }
  const to = { host: target.address, port: port ?? target.port };
  const path = http ?? https;
  if (path === undefined) return port === undefined ? undefined : { kind: 'port', to, timeoutMs };
  return {
    kind: 'http',
    to,
    path,
    headers: host === undefined ? {} : { host },
    tls: https === undefined ? undefined : { name: host?.split(':')[0], trusts: 'anything' },
    statuses: status === undefined ? undefined : readStatuses(status),
    timeoutMs,
  };
}

/** `isServicePort`: the port of the clients was asked, so a refusal is certain. */
function failureOf(finding: Finding, isServicePort: boolean): Failure {
  if (finding.kind === 'passed') return undefined;
  if (finding.cause === 'refused' && isServicePort) return REFUSED;
  const isLate = finding.cause === 'no-answer' || finding.cause === 'no-connection';
  return isLate ? 'no answer in time' : (finding.error ?? finding.text);
}

/** Forwarding concerns the whole host, so it is left to its administrator. */
function forwardingObstacle(address: string): Failure {
  const name = isIpv4(address) ? 'net.ipv4.ip_forward' : 'net.ipv6.conf.all.forwarding';
  if (readFileSync(`/proc/sys/${name.replaceAll('.', '/')}`, 'utf8').trim() !== '0')
    return undefined;
  const own = Object.values(networkInterfaces()).flatMap((all) => all ?? []);
  if (own.some((item) => item.address === address)) return undefined;
  return `the balancer's host forwards no packets: it needs ${name}=1 in /etc/sysctl.d`;
}

/** For servers that answer nothing: the host answers a ping, and does not refuse an empty datagram. */
async function askPort(target: AddressPort, timeoutMs: number): Promise<Failure> {
  const end = new AbortController();
  const to = { host: target.address, port: target.port };
  const limitMs = timeoutMs + PING_START_MS;
  const refusal = attempt(2 * limitMs, end.signal, (run) =>
    sendDatagram(to, Buffer.alloc(0), run, () => run.end({ kind: 'passed', text: 'answered' })),
  ).then((finding) => failureOf(finding, true));
  const argv = ['ping', '-n', '-q', '-c', '1', '-W', String(timeoutMs / 1000), target.address];
  const pinged = runProgram(argv, { timeoutMs: limitMs }).then(async (result) => {
    if (result.exitCode === 1) return 'its host does not answer a ping';
    if (result.exitCode !== 0) return endText(result);
    return await new Promise<Failure>((resolve) => setTimeout(resolve, REFUSAL_MS, undefined));
  });
  return await Promise.race([refusal, pinged]).finally(() => end.abort());
}
