import type { ClusterConfig } from '../../../model/config.ts';
import { quoted } from '../../../model/text/shell-words.ts';
import { RemoteCluster } from '../../../provision/remote/cluster-side.ts';
import {
  type CreateOptions,
  type CreateReport,
  createCluster,
} from '../../../provision/remote/create-cluster.ts';
import type { Fault } from '../../../provision/remote/fault.ts';
import {
  hostText,
  type OpenHost,
  openHosts,
  type WantedHost,
} from '../../../provision/remote/survey.ts';
import { sshTargetText } from '../../../provision/ssh/ssh-settings.ts';
import { secretUses } from '../../secrets/model.ts';
import { type AdoptedHost, floatingAddresses, lookAt } from './adopted-host.ts';
import { type AdoptionRecord, recordOn, remember, storeOn } from './adoption-record.ts';
import type { FormerManager, ManagerName, ReadSource, Source } from './former-manager.ts';
import { managers } from './managers.ts';

export interface BeginOptions extends Omit<CreateOptions, 'cluster' | 'config' | 'watching'> {
  readonly manager: ManagerName;
  readonly witnesses: readonly string[];
  /** The user has written the configuration, so it is also applied if the source is unchanged. */
  readonly hasFile: boolean;
  /** Makes the configuration. `former` is the record of an earlier run. */
  readonly configure: (
    source: Source,
    former: AdoptionRecord | undefined,
  ) => Promise<{
    readonly text: string;
    readonly parsed: ClusterConfig;
    readonly secrets: ReadonlyMap<string, string>;
  }>;
}

export type BeginReport =
  | CreateReport
  | { readonly outcome: 'unfit'; readonly changed: false; readonly faults: readonly Fault[] };

/** Makes the hosts of another manager a cluster that only watches it. Can be repeated, and then imports again if necessary. */
export async function beginAdoption(options: BeginOptions): Promise<BeginReport> {
  const manager = managers[options.manager];
  const { open, faults: unreached } = await openHosts(options.hosts, options.ssh);
  try {
    const unfit = (faults: readonly Fault[]): BeginReport => ({
      outcome: 'unfit',
      changed: false,
      faults,
    });
    if (unreached.length > 0) return unfit(unreached);
    const former = (await Promise.all(open.map(({ remote }) => recordOn(remote)))).find(Boolean);
    const looked = await Promise.all(open.map((host) => lookAt(host, manager)));
    const witnesses = options.witnesses.length > 0 ? options.witnesses : (former?.witnesses ?? []);
    const managed = looked.filter(({ node }) => !witnesses.includes(node));
    const faults = [
      ...managed.flatMap((host) => managerFaults(host, manager)),
      ...(await actingFaults(open, manager)),
    ];
    if (faults.length > 0) return unfit(faults);
    const read = await manager.read(managed);
    if ('faults' in read) return unfit(read.faults);
    const hosts = options.hosts.map((wanted) => named(wanted, open, read));
    const { text, parsed, secrets } = await options.configure(read.source, former);
    // Changes that the user has made in holdfast stay, as long as the source is the same.
    const isWritten = options.hasFile || former?.digest !== read.digest;
    const report = await createCluster({
      ...options,
      cluster: parsed.name,
      hosts,
      config: { text, parsed, isWritten, byFlags: [] },
      watching: {
        manager: manager.name,
        units: manager.units,
        addresses: floatingAddresses(parsed),
      },
    });
    if (report.outcome !== 'done') return report;
    const [first] = managed;
    if (isWritten && first !== undefined) await storeSecrets(first, parsed, secrets, options.say);
    const record: AdoptionRecord = {
      manager: manager.name,
      cluster: parsed.name,
      hosts: hosts.map(({ node, target }) => `${node}=${sshTargetText(target)}`),
      witnesses,
      digest: read.digest,
      sshConfig: options.ssh.configFile,
    };
    await Promise.all(open.map(({ remote }) => storeOn(remote, record)));
    remember(record, former);
    return report;
  } finally {
    for (const { remote } of open) remote.close();
  }
}

/** Stores those that the configuration uses. The fence devices have been tested without them, so they are tested again. */
async function storeSecrets(
  { host, remote }: OpenHost,
  config: ClusterConfig,
  secrets: ReadonlyMap<string, string>,
  say: BeginOptions['say'],
): Promise<void> {
  const used = [...secrets].filter(([name]) => secretUses(config).some((it) => it.name === name));
  for (const [name, value] of used) {
    const script = `printf %s ${quoted(value)} | holdfast secret set ${quoted(name)}`;
    await remote.shOrThrow(`the secret ${name}`, script);
    say({ host, state: 'done', text: `stored the secret ${name}` });
  }
  if (used.length > 0) await remote.sh('holdfast fence test');
}

/** The rules of Pacemaker name its own nodes. */
function named(
  wanted: WantedHost,
  open: readonly OpenHost[],
  { nodeNames }: ReadSource,
): WantedHost {
  const host = hostText(wanted);
  return { ...wanted, node: nodeNames?.get(host) ?? open.find((it) => it.host === host)?.node };
}

function managerFaults(
  { host, node, manager: state, isBlocked }: AdoptedHost,
  { title, units }: FormerManager,
): readonly Fault[] {
  const fault = { host, severity: 'fault', topic: 'leftover' } as const;
  if (isBlocked) {
    return [
      {
        ...fault,
        text: `has its ${title} blocked by holdfast adopt finish`,
        fix: 'holdfast adopt finish completes that, holdfast adopt undo takes it back',
      },
    ];
  }
  if (state === 'running') return [];
  const fix = `systemctl start ${units[0]}; if the host is to vote only: --witness ${node}`;
  return [{ ...fault, text: `does not run ${title} as ${units[0]}.service`, fix }];
}

/** A cluster that acts would start the imported resources beside the other manager. */
async function actingFaults(
  open: readonly OpenHost[],
  { name, title }: FormerManager,
): Promise<readonly Fault[]> {
  const found = await Promise.all(
    open.map(async ({ host, remote }): Promise<readonly Fault[]> => {
      if ((await remote.read('[ -e /etc/holdfast/node.json ]')).exitCode !== 0) return [];
      const status = await new RemoteCluster(remote).status().catch(() => undefined);
      if (status?.facts.disarmed?.manager === name) return [];
      const fault = { host, severity: 'fault', topic: 'leftover' } as const;
      if (status === undefined)
        return [
          {
            ...fault,
            text: 'is a node whose agent does not answer',
            fix: 'systemctl start holdfast',
          },
        ];
      const text = `is a node of cluster ${status.cluster}, which does not watch ${title}`;
      return [
        {
          ...fault,
          text,
          fix: `holdfast adopt undo if it has taken over from ${title}; otherwise leave the host out`,
        },
      ];
    }),
  );
  return found.flat();
}
