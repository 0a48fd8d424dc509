import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import type {
  Endpoint,
  Finding,
  HttpQuestion,
  PortQuestion,
} from '../../../../model/health/question.ts';
import { ask } from '../../../../runtime/checks/ask.ts';
import { urlQuestion } from '../../../../runtime/checks/url-question.ts';
import type { CheckResult, LineProbe } from '../../core/watched-check.ts';
import { checkMethods, type ProbeKind } from '../../model/registration.ts';

/**
 * Asks an instance whether it works. The result never contains what it answered, which could be meant for others, and no
 * redirect is followed. `mayReach` decides about the IP address.
 */
export async function probe(
  kind: ProbeKind | LineProbe,
  mayReach: (address: string) => boolean,
): Promise<CheckResult> {
  if (kind.kind === 'line') {
    const { kind: found, text } = await ask(kind.question);
    return {
      status: found === 'passed' ? 'passing' : 'critical',
      output: `${kind.target}: ${text}`,
    };
  }
  const name =
    kind.kind === 'tcp' ? `TCP ${kind.host}:${kind.port}` : `HTTP ${kind.method} ${kind.url}`;
  // An earlier release has accepted such registrations.
  if (kind.kind === 'http' && !checkMethods.includes(kind.method)) {
    return { status: 'critical', output: `${name}: not sent, because checks change nothing` };
  }
  const late: CheckResult = {
    status: 'critical',
    output: `${name}: no answer within ${kind.timeoutMs / 1000} s`,
  };
  try {
    const signal = AbortSignal.timeout(kind.timeoutMs);
    const question = questionOf(kind);
    const host = await addressOf(question.to.host, mayReach, signal);
    const finding = await ask({ ...question, to: { ...question.to, host } }, signal);
    if (isLate(finding)) return late;
    const { status, output } = resultOf(finding);
    return { status, output: `${name}: ${output}` };
  } catch (error) {
    const { name: reason, message } = error as Error;
    return reason === 'TimeoutError' ? late : { status: 'critical', output: `${name}: ${message}` };
  }
}

/** The address is checked and then connected to, so that a name cannot lead elsewhere in between. */
async function addressOf(
  host: string,
  mayReach: (address: string) => boolean,
  signal: AbortSignal,
): Promise<string> {
  const found = isIP(host) === 0 ? await addressesOf(host, signal) : [host];
  const allowed = found.find(mayReach);
  if (allowed !== undefined) return allowed;
  throw new Error(`${found[0] ?? host} is in no network of the cluster, so it is not probed`);
}

/** The resolver of the host has timeouts of its own. */
async function addressesOf(host: string, signal: AbortSignal): Promise<readonly string[]> {
  const isLate = new Promise<never>((_, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
  const found = await Promise.race([lookup(host, { all: true }), isLate]);
  return found.map(({ address }) => address);
}

function questionOf(kind: ProbeKind): (PortQuestion | HttpQuestion) & { readonly to: Endpoint } {
  const { timeoutMs } = kind;
  if (kind.kind === 'tcp')
    return { kind: 'port', to: { host: kind.host, port: kind.port }, timeoutMs };
  // Instances have certificates of their own making, and nothing secret is sent or read.
  const question = urlQuestion(kind.url, 'anything', timeoutMs);
  const headers = { ...question.headers, 'user-agent': 'holdfast-discovery', ...kind.headers };
  return { ...question, method: kind.method, headers, login: undefined, statuses: [[200, 299]] };
}

function isLate(finding: Finding): boolean {
  return (
    finding.kind !== 'passed' && ['cancelled', 'no-answer', 'no-connection'].includes(finding.cause)
  );
}

/** The status as Consul judges: 429 is a warning. */
function resultOf(finding: Finding): CheckResult {
  if (finding.kind === 'unasked')
    return { status: 'critical', output: finding.error ?? finding.text };
  const { status: http, text } = finding;
  const line = http && `${http.code} ${http.phrase}`.trim();
  if (finding.kind === 'passed') return { status: 'passing', output: line ?? text };
  return {
    status: http?.code === 429 ? 'warning' : 'critical',
    output: line ?? finding.error ?? text,
  };
}
