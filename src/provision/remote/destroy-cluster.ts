import type { SshOptions } from '../ssh/ssh-session.ts';
import type { Fault } from './fault.ts';
import { parseHostFacts } from './host-facts.ts';
import { type Progress, stateRemoval, until } from './host-work.ts';
import { probeScript } from './probe-script.ts';
import type { RemoteHost } from './remote-host.ts';
import { openHosts, type WantedHost } from './survey.ts';

export interface DestroyOptions {
  readonly cluster: string;
  readonly hosts: readonly WantedHost[];
  readonly ssh: SshOptions;
  readonly dryRun: boolean;
  /** Called once it is known what would be destroyed; throws without a confirmation. */
  readonly confirm: (nodes: readonly string[]) => Promise<void>;
  readonly say: (progress: Progress) => void;
}

export interface DestroyReport {
  readonly outcome: 'unfit' | 'planned' | 'done' | 'incomplete';
  readonly changed: boolean;
  readonly faults: readonly Fault[];
  readonly hosts: readonly { readonly host: string; readonly failure: string | undefined }[];
}

const endMs = 90_000;

/**
 * Without its node file the unit does not start again. The heart, when it is stopped, stops all that the cluster runs on this
 * host, or resets it.
 */
const endNode = `rm -f /etc/holdfast/node.json
systemctl kill --kill-who=main --signal=TERM holdfast 2>/dev/null
true`;
const isOver =
  '! systemctl is-active --quiet holdfast && ! pgrep -f "^/usr/lib/holdfast/node/bin/node" >/dev/null';

/** Ends a cluster for good: all that it runs stops, and no host remembers it. The programs stay. */
export async function destroyCluster(options: DestroyOptions): Promise<DestroyReport> {
  const { open, faults: unreached } = await openHosts(options.hosts, options.ssh);
  try {
    const asked = await Promise.all(
      open.map(async ({ remote, host }) => {
        const question = { names: [], port: 0, agents: [], fenceAgents: [] };
        const { member } = parseHostFacts(
          await remote.shOrThrow('the questions to it', probeScript(question)),
        );
        return { remote, host, member };
      }),
    );
    const faults = [...unreached];
    const id = asked.find(({ member }) => member?.cluster === options.cluster)?.member?.clusterId;
    const members = asked.flatMap(({ remote, host, member }) =>
      member === undefined ? [] : [{ remote, host, ...member }],
    );
    for (const { host, cluster, clusterId, node } of members) {
      if (clusterId === id) continue;
      const text = `is node ${node} of cluster ${cluster}, not of ${options.cluster}`;
      faults.push({ host, severity: 'fault', topic: 'leftover', text, fix: 'leave it out' });
    }
    const hosts = members.map(({ host }) => ({ host, failure: undefined }));
    const none = { changed: false, faults, hosts } as const;
    if (faults.length > 0) return { ...none, outcome: 'unfit' };
    if (members.length === 0) return { ...none, outcome: 'done' };
    if (options.dryRun) return { ...none, outcome: 'planned', changed: true };
    await options.confirm(members.map(({ node }) => node));
    const ended = await Promise.all(members.map(({ remote, host }) => end(remote, host, options)));
    const isWhole = ended.every(({ failure }) => failure === undefined);
    return { outcome: isWhole ? 'done' : 'incomplete', changed: true, faults, hosts: ended };
  } finally {
    for (const { remote } of open) remote.close();
  }
}

async function end(
  remote: RemoteHost,
  host: string,
  { say }: DestroyOptions,
): Promise<{ readonly host: string; readonly failure: string | undefined }> {
  try {
    say({ host, state: 'doing', text: 'stopping' });
    await remote.shOrThrow('it could not be stopped', endNode);
    await until('it has not stopped', endMs, async () => (await remote.sh(isOver)).exitCode === 0);
    await remote.shOrThrow('its files could not be removed', stateRemoval, endMs);
    say({ host, state: 'done', text: 'is no longer a node' });
    return { host, failure: undefined };
  } catch (error) {
    const failure = error instanceof Error ? error.message : String(error);
    say({ host, state: 'failed', text: failure });
    return { host, failure };
  }
}
