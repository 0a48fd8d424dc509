import type { StatusReport } from '../../../api/requests.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { Fault } from '../../../provision/remote/fault.ts';
import { hostText, openHosts, type WantedHost } from '../../../provision/remote/survey.ts';
import type { SshOptions } from '../../../provision/ssh/ssh-session.ts';
import type { Adoption } from '../model.ts';
import { lookAt } from './adopted-host.ts';
import { type AdoptionRecord, recordOn } from './adoption-record.ts';
import { fault } from './faults.ts';
import { Handover, HandoverError } from './handover.ts';
import { managers } from './managers.ts';

export interface HandoverOptions {
  readonly hosts: readonly WantedHost[];
  readonly ssh: SshOptions;
  /** Reads the hosts of a record. */
  readonly hostsOf: (record: AdoptionRecord) => Promise<readonly WantedHost[]>;
  readonly say: (line: string) => void;
}

export interface HandoverReport {
  /** `incomplete`: `failure` says which manager acts now, and the command can be repeated. */
  readonly outcome: 'unfit' | 'planned' | 'done' | 'incomplete';
  readonly changed: boolean;
  readonly faults: readonly Fault[];
  readonly failure?: string | undefined;
}

/** The answer of `holdfast adopt step plan`. */
export interface NodeView {
  readonly status: StatusReport;
  readonly config: ClusterConfig;
  readonly adoption: Adoption;
}

export const answerMs = 30_000;

/** Connects to the hosts of an adopted cluster for some work. `unreached` are the faults of those that do not answer. */
export async function withHandover<Report extends HandoverReport>(
  options: HandoverOptions,
  work: (handover: Handover, unreached: readonly Fault[]) => Promise<Report>,
): Promise<Report | HandoverReport> {
  const { open, faults } = await openHosts(options.hosts, options.ssh);
  try {
    const records = await Promise.all(open.map(({ remote }) => recordOn(remote)));
    const record = records.find(Boolean);
    if (record === undefined) {
      const fix = 'begin with holdfast adopt keepalived, or holdfast adopt pacemaker';
      const bare = open.map(({ host }) => fault(host, 'is no node of an adopted cluster', fix));
      return { outcome: 'unfit', changed: false, faults: [...faults, ...bare] };
    }
    const manager = managers[record.manager];
    const recorded = await options.hostsOf(record);
    const nodeOf = (host: string, node: string): string =>
      recorded.find((it) => hostText(it) === host)?.node ?? node;
    const hosts = await Promise.all(
      open.map((it) => lookAt({ ...it, node: nodeOf(it.host, it.node) }, manager)),
    );
    const lost = recorded.flatMap(({ node = '' }) =>
      hosts.some((host) => host.node === node) ? [] : node,
    );
    if (lost.length > faults.length) {
      const text = `is in a cluster with ${lost.join(', ')}, which --nodes leaves out`;
      const all = fault(open[0]?.host ?? '', text, `--nodes ${record.hosts.join(',')}`);
      return { outcome: 'unfit', changed: false, faults: [...faults, all] };
    }
    return await work(new Handover({ manager, record, hosts, lost, say: options.say }), faults);
  } catch (error) {
    if (!(error instanceof HandoverError)) throw error;
    return { outcome: 'incomplete', changed: true, faults, failure: error.message };
  } finally {
    for (const { remote } of open) remote.close();
  }
}

/** Runs steps. If one fails, `recover` restores what it can, and says which manager acts and what to do. */
export async function recovering<T>(
  steps: () => Promise<T>,
  recover: () => Promise<string> | string,
): Promise<T> {
  try {
    return await steps();
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    throw new HandoverError(`${error.message}\n${await recover()}`, { cause: error });
  }
}
