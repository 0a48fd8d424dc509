/** Before a cluster ends, its volumes become plain directories again. Without the cluster nothing would mount them. */

import type { StatusReport } from '../../api/requests.ts';
import { fullUnitOf } from '../../model/kinds/kinds.ts';
import { listText } from '../../model/reason-text.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { quoted } from '../../model/text/shell-words.ts';
import { errorWords } from './cluster-side.ts';
import type { Fault } from './fault.ts';
import type { Progress } from './host-work.ts';
import { applicationOf } from './origin/application.ts';
import { quotedWords } from './origin/server-facts.ts';
import type { RemoteHost } from './remote-host.ts';

/** The node that has the current data of a service in plain directories. */
export interface PlainData {
  readonly resource: string;
  readonly node: string;
  readonly paths: readonly string[];
}

/** The copy may take hours, and `--wait` ends by itself if it makes no progress. */
const copyMs = 86_400_000;

/** Its arguments are the units of resources; without any, it takes all. The units that belong to them follow, except the way in. */
const disabling = `[ ! -e /etc/holdfast/units ] || while read -r unit main; do
  case " $* " in '  ' | *" $main "*) ;; *) continue ;; esac
  case $unit in ssh.* | ssh@* | sshd.* | sshd@*) continue ;; esac
  ! systemctl -q is-enabled -- "$unit" 2>/dev/null || systemctl -q disable -- "$unit" || exit 1
done </etc/holdfast/units`;

/**
 * Without the cluster nothing holds an enabled unit back at boot, and on most hosts it would find old or empty directories.
 * @param status undefined: the cluster cannot say which units use a volume, so it takes all of its units on a host that has one
 */
export async function disableVolumeUsers(
  remote: RemoteHost,
  status: StatusReport | undefined,
): Promise<void> {
  const users = status?.facts.volumes?.flatMap((it) => it.users);
  const units = allPrimitives({ resources: status?.resources ?? [] }).flatMap(
    ({ id, agent }) => (users?.includes(id) && fullUnitOf(agent)) || [],
  );
  if (status === undefined ? !(await hasVolume(remote)) : units.length === 0) return;
  const script = `set -- ${quotedWords(units)}\n${disabling}`;
  await remote.shOrThrow('the units of its volumes could not be disabled', script);
}

async function hasVolume(remote: RemoteHost): Promise<boolean> {
  return (await remote.read('ls /var/lib/holdfast-volumes/*.json')).exitCode === 0;
}

/** Returns a fault if some data is still in a volume. The service restarts once. */
export async function endReplication(
  remote: RemoteHost,
  status: StatusReport,
  say: (progress: Progress) => void,
): Promise<readonly PlainData[] | Fault> {
  const { host } = remote;
  const volumes = (status.facts.volumes ?? []).filter(({ paths }) => paths.length > 0);
  const { owners } = applicationOf({ resources: status.resources });
  for (const { owner, paths, holder } of volumes) {
    say({ host, state: 'doing', text: `copying ${listText(paths)} out of its volume` });
    const change = owners.includes(owner)
      ? `holdfast resource set ${quoted(owner)} replicate=`
      : 'holdfast config show | holdfast apply -f -';
    const { exitCode, stdout, stderr } = await remote.sh(`${change} --wait=60s --json`, copyMs);
    if (exitCode === 0) {
      // After an interruption the next run finds no volume, and cannot report where its data went.
      say({ host, state: 'done', text: `only ${holder} has the data of ${owner} now` });
      continue;
    }
    const text = `cannot copy the data of ${owner} out of its volume: ${errorWords(stdout) ?? stderr.trim()}`;
    const fix =
      'repair that; or, to leave the data in the volume, first stop holdfast on all nodes';
    return { host, severity: 'fault', topic: 'leftover', text, fix };
  }
  return volumes.map(({ owner: resource, holder: node = '', paths }) => ({
    resource,
    node,
    paths,
  }));
}

/** For a cluster that ends without a quorum: the hosts that keep a copy of a volume. */
export async function volumeWarnings(
  hosts: readonly { readonly remote: RemoteHost }[],
): Promise<readonly Fault[]> {
  const found = await Promise.all(
    hosts.map(async ({ remote }): Promise<readonly Fault[]> => {
      const text =
        'keeps replicated data in a volume, and its plain directories are empty or old, so the units of the cluster are now disabled';
      const fix =
        'start no service on them before you have copied the data out: docs/reference/special-cases-data.md, "Without the cluster"';
      return (await hasVolume(remote))
        ? [{ host: remote.host, severity: 'warning', topic: 'leftover', text, fix }]
        : [];
    }),
  );
  return found.flat();
}
