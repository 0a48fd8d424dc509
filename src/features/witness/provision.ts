import type { StatusReport } from '../../api/requests.ts';
import { quoted } from '../../model/text/shell-words.ts';
import { LocalError, type LocalLink } from '../../provision/local-types.ts';
import { type ClusterSide, errorWords } from '../../provision/remote/cluster-side.ts';
import type { Fault } from '../../provision/remote/fault.ts';
import type { RemoteHost } from '../../provision/remote/remote-host.ts';
import { openHosts, type WantedHost } from '../../provision/remote/survey.ts';
import type { SshOptions } from '../../provision/ssh/ssh-session.ts';
import { witnessPlace } from './model.ts';

export interface AddWitnessOptions {
  readonly cluster: ClusterSide;
  readonly host: WantedHost;
  readonly ssh: SshOptions;
}

export interface AddWitnessReport {
  readonly changed: boolean;
  /** Name of the witness in the cluster. */
  readonly node: string;
  readonly links: readonly LocalLink[];
  readonly faults: readonly Fault[];
}

const joinMs = 90_000;

/** Lets the shared witness on a host vote for a running cluster. The host may serve other clusters already. */
export async function addWitness(options: AddWitnessOptions): Promise<AddWitnessReport> {
  const { cluster, host: wanted, ssh } = options;
  const status = await cluster.status();
  const { open, faults } = await openHosts([wanted], ssh);
  const [host] = open;
  if (host === undefined) return { changed: false, node: '', links: [], faults };
  const { remote, node } = host;
  return await joinFrom(remote, node, cluster, status).finally(() => remote.close());
}

/** `remote`: the host of the witness, which gets the name `node` in the cluster. */
export async function joinFrom(
  remote: Pick<RemoteHost, 'sh' | 'shOrThrow'>,
  node: string,
  cluster: Pick<ClusterSide, 'token' | 'removeNode'>,
  { facts: { members } }: Pick<StatusReport, 'facts'>,
): Promise<AddWitnessReport> {
  const known = members.find((member) => member.node === node);
  if (known !== undefined && known.presence !== 'absent') {
    return { changed: false, node, links: known.addresses, faults: [] };
  }
  await remote.shOrThrow('the shared witness cannot be started', startCommand());
  const paths = new Map(
    members.flatMap(({ addresses }) => addresses.map((it) => [it.link, it.host])),
  );
  const links = await Promise.all(
    [...paths].map(async ([link, member]) => `${link}=${await sourceTowards(remote, member)}`),
  );
  // Left by a former attempt.
  if (known !== undefined) await cluster.removeNode(node);
  const flags = links.map((link) => `--link ${quoted(link)}`).join(' ');
  const token = quoted(await cluster.token());
  const join = `printf %s ${token} | holdfast witness join - --node ${quoted(node)} ${flags} --json`;
  const joined = await remote.sh(join, joinMs);
  if (joined.exitCode !== 0) {
    throw new LocalError('unavailable', errorWords(joined.stdout) ?? joined.stderr.trim());
  }
  const { clusters } = JSON.parse(joined.stdout) as {
    readonly clusters: readonly { readonly links: readonly LocalLink[] }[];
  };
  return { changed: true, node, links: clusters[0]?.links ?? [], faults: [] };
}

/** Starts the service and waits until it takes requests. */
function startCommand(): string {
  const socket = `${witnessPlace({}).runDirectory}/control.sock`;
  const wait = `timeout 100 sh -c 'until [ -S ${socket} ]; do systemctl is-active -q holdfast-witness || exit; sleep 0.1; done'`;
  return `command -v holdfast && systemctl enable --now holdfast-witness && ${wait}`;
}

/** The host's own address on the way to a member: a witness is often in another network. */
async function sourceTowards(
  remote: Pick<RemoteHost, 'shOrThrow'>,
  member: string,
): Promise<string> {
  const command = `ip -o route get ${quoted(member)}`;
  const route = await remote.shOrThrow(`there is no route to ${member}`, command);
  const source = /\bsrc (\S+)/.exec(route)?.[1];
  if (source === undefined) {
    throw new LocalError('unavailable', `there is no route to ${member}: ${route.trim()}`);
  }
  return source;
}
