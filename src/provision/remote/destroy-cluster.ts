import type { StatusReport } from '../../api/requests.ts';
import { sharedWitnessesIn } from '../../model/quorum/shared-witness.ts';
import type { SshOptions } from '../ssh/ssh-session.ts';
import { errorWords, RemoteCluster } from './cluster-side.ts';
import type { Fault } from './fault.ts';
import { type HostFacts, parseHostFacts } from './host-facts.ts';
import { type Progress, stateRemoval, until } from './host-work.ts';
import { followerMark } from './origin/server-facts.ts';
import {
  disableVolumeUsers,
  endReplication,
  type PlainData,
  volumeWarnings,
} from './plain-data.ts';
import { probeScript } from './probe-script.ts';
import type { RemoteHost } from './remote-host.ts';
import { type OpenHost, openHosts, type WantedHost } from './survey.ts';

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
  /** Where the data of the former volumes is now; absent: there were none. */
  readonly data?: readonly PlainData[];
}

/** A node of the cluster, or a host with the remains of a node, which no longer name their cluster. */
interface Doomed extends OpenHost {
  readonly facts: HostFacts;
}

const endMs = 90_000;
const haltMs = 300_000;

/**
 * Without its node file the unit does not start again. The heart, when it is stopped, stops the exclusive resources of this
 * host, or resets it.
 */
const endNode = `rm -f /etc/holdfast/node.json ${followerMark}
systemctl kill --kill-who=main --signal=TERM holdfast 2>/dev/null
true`;
const isOver = '! systemctl is-active --quiet holdfast';

/** Copies of clones outlive the heart: in the units that are tied to the cluster, and in control groups below its own. */
const endCopies = `systemctl stop holdfast
for file in /run/systemd/system/*.d/50-holdfast.conf; do
  unit=$(basename "$(dirname "$file")" .d)
  case $(systemctl is-active "$unit") in inactive|failed|unknown) continue ;; esac
  [ ! -e "$file" ] || systemctl stop "$unit" || exit 1
done
for signal in TERM 0 0 0 0 0 0 0 0 0 KILL 0 0 0; do
  left=$(grep -slE ':/system\\.slice/holdfast(\\.service|-containers\\.scope)(/|$)' /proc/[0-9]*/cgroup | cut -d/ -f3)
  [ -n "$left" ] || exit 0
  kill -$signal $left 2>/dev/null
  sleep 1
done
echo processes $left 'do not end' >&2
exit 1`;

/** Ends a cluster for good: all that it runs stops, and no host remembers it. The programs stay. */
export async function destroyCluster(options: DestroyOptions): Promise<DestroyReport> {
  const { open, faults: unreached } = await openHosts(options.hosts, options.ssh);
  try {
    const asked = await Promise.all(open.map(withFacts));
    const doomed = asked.filter(({ facts }) => facts.member !== undefined || facts.hasOldLog);
    const faults = [...unreached, ...strangers(doomed, options.cluster)];
    const hosts = doomed.map(({ host }) => ({ host, failure: undefined }));
    const none = { changed: false, faults, hosts } as const;
    if (faults.length > 0) return { ...none, outcome: 'unfit' };
    if (doomed.length === 0) return { ...none, outcome: 'done' };
    if (options.dryRun) return { ...none, outcome: 'planned', changed: true };
    await options.confirm(
      doomed.map(({ host, facts }) => facts.member?.node ?? `${host} (remains of a former node)`),
    );
    const side = await wholeCluster(doomed);
    const status = 'status' in side ? side.status : undefined;
    await Promise.all(doomed.map(({ remote }) => disableVolumeUsers(remote, status)));
    const data =
      'status' in side ? await endReplication(side.remote, side.status, options.say) : [];
    if ('severity' in data)
      return { ...none, outcome: 'incomplete', changed: true, faults: [data] };
    const warnings =
      'status' in side
        ? await stopResources(side.remote, options)
        : [...side.warnings, ...(await volumeWarnings(doomed))];
    const ended = await Promise.all(doomed.map((host) => end(host, options)));
    const outcome = ended.every(({ failure }) => failure === undefined) ? 'done' : 'incomplete';
    return {
      outcome,
      changed: true,
      faults: warnings,
      hosts: ended,
      ...(data.length > 0 && { data }),
    };
  } finally {
    for (const { remote } of open) remote.close();
  }
}

async function withFacts(host: OpenHost): Promise<Doomed> {
  const script = probeScript({ names: [], port: 0, agents: [], fenceAgents: [] });
  const answer = await host.remote.readOrThrow('the questions to it', script);
  return { ...host, facts: parseHostFacts(answer) };
}

/** The nodes of other clusters. A node that does not run knows only the name under which it has joined. */
function strangers(hosts: readonly Doomed[], name: string): readonly Fault[] {
  const members = hosts.flatMap(({ host, facts: { member } }) =>
    member ? { host, ...member } : [],
  );
  const own =
    members.find(({ cluster }) => cluster === name) ??
    members.find(({ joinedAs }) => joinedAs === name);
  return members
    .filter(({ clusterId }) => clusterId !== own?.clusterId)
    .map(({ host, cluster, node }) => {
      const text = `is node ${node} of cluster ${cluster}, not of ${name}`;
      const fix = own
        ? 'leave it out'
        : `leave it out, or destroy ${cluster} if that is its former name`;
      return { host, severity: 'fault', topic: 'leftover', text, fix };
    });
}

type Side =
  | { readonly remote: RemoteHost; readonly status: StatusReport }
  | { readonly warnings: readonly Fault[] };

/** A node with a quorum, if all working nodes are named. The nodes that are left out must keep their resources. */
async function wholeCluster(hosts: readonly Doomed[]): Promise<Side> {
  let warnings: readonly Fault[] = [];
  for (const { host, remote, facts } of hosts) {
    if (facts.member === undefined || !facts.isActive) continue;
    const status = await new RemoteCluster(remote).status().catch(() => undefined);
    if (status?.raft.quorate !== true) {
      warnings = [disorder(host, 'the cluster has no quorum')];
      continue;
    }
    const { members } = status.facts;
    const named = new Set([...sharedWitnessesIn(members), ...hosts.map(nodeOf)]);
    const others = members.filter(
      ({ node, presence }) => presence === 'joined' && !named.has(node),
    );
    if (others.length === 0) return { remote, status };
    return {
      warnings: [disorder(host, `--nodes leaves out ${others.map(({ node }) => node).join(', ')}`)],
    };
  }
  return { warnings };
}

/** Has the cluster stop its resources in order and by their agents, which also ends mounts and virtual machines. */
async function stopResources(
  remote: RemoteHost,
  { say }: DestroyOptions,
): Promise<readonly Fault[]> {
  const { host } = remote;
  say({ host, state: 'doing', text: 'stopping all resources' });
  const command = `holdfast cluster stop --yes --wait=${haltMs / 1000}s --json`;
  const { exitCode, stdout, stderr } = await remote.sh(command, haltMs + endMs);
  return exitCode === 0 ? [] : [disorder(host, errorWords(stdout) ?? stderr.trim())];
}

function disorder(host: string, why: string): Fault {
  const text = `the resources were not stopped in order: ${why}`;
  const fix = 'end mounts and virtual machines of the cluster by hand';
  return { host, severity: 'warning', topic: 'leftover', text, fix };
}

function nodeOf({ facts }: Doomed): string | undefined {
  return facts.member?.node;
}

async function end(
  { remote, host }: Doomed,
  { say }: DestroyOptions,
): Promise<{ readonly host: string; readonly failure: string | undefined }> {
  try {
    say({ host, state: 'doing', text: 'stopping' });
    await remote.shOrThrow('it could not be stopped', endNode);
    await until('it has not stopped', endMs, async () => (await remote.sh(isOver)).exitCode === 0);
    await remote.shOrThrow('its resources could not be stopped', endCopies, haltMs);
    await remote.shOrThrow('its files could not be removed', stateRemoval, endMs);
    say({ host, state: 'done', text: 'is no longer a node' });
    return { host, failure: undefined };
  } catch (error) {
    const failure = error instanceof Error ? error.message : String(error);
    say({ host, state: 'failed', text: failure });
    return { host, failure };
  }
}
