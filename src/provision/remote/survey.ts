import { isName } from '../../model/ids.ts';
import { SshError } from '../ssh/ssh-error.ts';
import type { SshOptions } from '../ssh/ssh-session.ts';
import { type SshTarget, sshTargetText } from '../ssh/ssh-settings.ts';
import type { Fault, FaultTopic } from './fault.ts';
import { type HostFacts, parseHostFacts } from './host-facts.ts';
import type { SurveyedHost } from './preflight.ts';
import { type ProbeQuestion, probeScript } from './probe-script.ts';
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
  const answer = await remote.readOrThrow('the questions to it', probeScript(question));
  return { facts: parseHostFacts(answer), clock };
}
