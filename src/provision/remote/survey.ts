import { isName } from '../../model/ids.ts';
import { SshError } from '../ssh/ssh-error.ts';
import type { SshOptions } from '../ssh/ssh-session.ts';
import { type SshTarget, sshTargetText } from '../ssh/ssh-settings.ts';
import type { Fault, FaultTopic } from './fault.ts';
import { type HostFacts, parseHostFacts } from './host-facts.ts';
import type { SurveyedHost } from './preflight.ts';
import { type ProbeQuestion, probeScript } from './probe-script.ts';
import { parseReachResults, type Reach, type ReachResult, reachCommand } from './reach-probe.ts';
import { RemoteHost } from './remote-host.ts';

/** A server as named on the command line, and the name of its node if that is different. */
export interface WantedHost {
  readonly node: string | undefined;
  readonly target: SshTarget;
}

export interface OpenHost {
  readonly remote: RemoteHost;
  readonly host: string;
  readonly node: string;
}

export interface Survey {
  readonly facts: HostFacts;
  readonly clock: SurveyedHost['clock'];
}

const reachMs = 4000;

/** The name of a host in all messages. */
export function hostText({ target }: WantedHost): string {
  return sshTargetText({ ...target, user: undefined });
}

/** Connects to all hosts in parallel; those that cannot be used are faults. */
export async function openHosts(
  hosts: readonly WantedHost[],
  options: SshOptions,
): Promise<{ readonly open: readonly OpenHost[]; readonly faults: readonly Fault[] }> {
  const faults: Fault[] = [];
  const opened = await Promise.all(
    hosts.map(async (wanted) => {
      const host = hostText(wanted);
      try {
        const remote = await RemoteHost.open(host, wanted.target, options);
        const node = wanted.node ?? remote.hostname;
        if (isName(node)) return [{ remote, host, node }];
        remote.close();
        const text = `is called '${node}', which cannot name a node`;
        const fix = `--nodes NAME=${host}`;
        faults.push({ host, severity: 'fault', topic: 'name', text, fix });
      } catch (error) {
        if (!(error instanceof SshError)) throw error;
        const { message: text, fix } = error;
        faults.push({ host, severity: 'fault', topic: topicOf(error), text, fix });
      }
      return [];
    }),
  );
  return { open: opened.flat(), faults };
}

function topicOf({ kind }: SshError): FaultTopic {
  if (kind === 'privileges') return 'privileges';
  return kind === 'changed-host-key' || kind === 'unknown-host-key' ? 'host-key' : 'ssh';
}

/** Asks one host for all that counts. Changes nothing there. */
export async function surveyHost({ remote }: OpenHost, question: ProbeQuestion): Promise<Survey> {
  const clock = await remote.clock();
  const answer = await remote.shOrThrow('the questions to it', probeScript(question));
  return { facts: parseHostFacts(answer), clock };
}

/** Has all hosts try all ways to each other at the same time. */
export async function tryReaches(
  hosts: readonly OpenHost[],
  surveyed: readonly SurveyedHost[],
  reaches: readonly Reach[],
): Promise<ReadonlyMap<Reach, ReachResult>> {
  const talks = surveyed.flatMap((about) => {
    const own = reaches.filter(({ from }) => from === about.host);
    const remote = hosts.find(({ host }) => host === about.host)?.remote;
    if (own.length === 0 || remote === undefined) return [];
    const addresses = about.links.map(({ host }) => host);
    return [{ own, remote, command: reachCommand(own, addresses) }];
  });
  const { promise: enough, resolve } = Promise.withResolvers<void>();
  const done = new Set<number>();
  const open = await Promise.all(
    talks.map(({ remote, command }, i) =>
      remote.converse(command, (text) => {
        if (/^(?:done|busy)/m.test(text)) done.add(i);
        if (done.size === talks.length) resolve();
      }),
    ),
  );
  const timer = setTimeout(resolve, reachMs);
  if (talks.length > 0) await enough;
  clearTimeout(timer);
  for (const { end } of open) end();
  const answers = await Promise.all(open.map(({ ended }) => ended));
  const results = new Map<Reach, ReachResult>();
  talks.forEach(({ own }, i) => {
    for (const [reach, result] of parseReachResults(own, answers[i] ?? ''))
      results.set(reach, result);
  });
  return results;
}
