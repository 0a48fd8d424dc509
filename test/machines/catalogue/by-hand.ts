/** What administrators, packages and the boot do to the units, on the owner and on a standby. */

import { setTimeout as pause } from 'node:timers/promises';
import { script } from '../../kernels/script.ts';
import type { Host } from '../../lab/host.ts';
import { until } from '../machine-cluster.ts';
import type { CatalogueCluster } from './catalogue-cluster.ts';
import type { CatalogueEvent } from './events.ts';
import { inRelease, type Row } from './row.ts';
import { servers } from './servers.ts';
import { addressOf } from './table.ts';
import type { Trial } from './trial.ts';

/** Longer than the interval of a monitor, so each unit is checked while it is stopped. */
const workMs = 11_000;
const slowly = { timeoutMs: 1_200_000 };

/** The machines have no mirror, so each package is built again from its installed files and its own scripts. */
const reinstallation = `set -e; export DEBIAN_FRONTEND=noninteractive; cd "$(mktemp -d -p /var/tmp)"
for name in $(dpkg-query -W -f '\${db:Status-Status} \${Package}\\n' "$@" | sed -n 's/^installed //p'); do
  mkdir -p $name/DEBIAN
  dpkg -L $name | grep '^/' | while read -r path; do [ -d "$path" ] && [ "\${path%/*}" = '' ] || echo "$path"; done |
    tar -c --no-recursion --ignore-failed-read -T - 2>/dev/null | tar -x -C $name
  dpkg -s $name | sed '/^Status:/d; /^Conffiles:/d; /^ \\//d' >$name/DEBIAN/control
  for part in preinst postinst prerm postrm config templates triggers; do
    [ ! -e /var/lib/dpkg/info/$name.$part ] || cp /var/lib/dpkg/info/$name.$part $name/DEBIAN/$part
  done
  dpkg-deb -Znone --build $name >/dev/null
done
dpkg --force-unsafe-io --install ./*.deb`;

export const stopByHand: CatalogueEvent = {
  name: 'stop-by-hand',
  title: 'systemctl stops each unit until it starts it, and starts nothing on a standby',
  async run(trial) {
    const { cluster, owner, successor } = trial;
    const rows = cluster.rows.filter((row) => unitsOf(cluster, [row]).length > 0);
    const systemctl = (host: Host, verb: string): Promise<string> =>
      host.execOrThrow(['systemctl', verb, ...unitsOf(cluster)], slowly);
    const value = await writeData(cluster);
    await systemctl(owner, 'stop');
    // systemd does not start a socket again while its service runs.
    const triggered = `$(systemctl show -P Triggers ${unitsOf(cluster).join(' ')})`;
    await script(owner, `for unit in ${triggered}; do systemctl stop $unit; done`);
    await Promise.all([pause(workMs), systemctl(successor, 'start')]);
    const missing = new Set(rows.map(({ name }) => name)).difference(await heldIn(cluster));
    for (const host of cluster.nodes)
      await checkAll(host, cluster, 'ActiveState', /inactive|failed/);
    await systemctl(successor, 'stop');
    await systemctl(owner, 'start');
    if (missing.size > 0) throw new Error(`status does not report the stop of ${[...missing]}`);
    await checkUndisturbed(trial, value);
  },
};

export const reinstall: CatalogueEvent = {
  name: 'reinstall',
  title: 'dpkg installs each server again on both nodes',
  async run(trial) {
    const { nodes, rows, release } = trial.cluster;
    const packages = rows
      .filter((row) => servers.includes(row))
      .flatMap((row) => row.serverPackages ?? inRelease(row.packages ?? [], release).slice(0, 1));
    if (packages.length === 0) return;
    const argv = ['sh', '-c', reinstallation, 'sh', ...packages];
    const value = await writeData(trial.cluster);
    await Promise.all(nodes.map((node) => node.execOrThrow(argv, slowly)));
    await checkUndisturbed(trial, value);
  },
};

/** The units stay enabled for the later events. */
export const boot: CatalogueEvent = {
  name: 'boot',
  title: 'a standby boots with all units enabled',
  async run(trial) {
    const { cluster, successor } = trial;
    // The shapes have no section [Install], and an init script can only be enabled.
    const enable = `for unit in ${unitsOf(cluster).join(' ')}; do
      systemctl --no-reload add-wants multi-user.target $(systemctl show -P Id $unit) ||
        { update-rc.d -f $unit remove; systemctl enable $unit; }
    done; systemctl daemon-reload`;
    await Promise.all(cluster.nodes.map((node) => script(node, enable)));
    const value = await writeData(cluster);
    await trial.powerOff(successor);
    await trial.recover();
    await checkNeverStarted(successor, cluster);
    await checkUndisturbed(trial, value);
  },
};

export function checkNeverStarted(host: Host, cluster: CatalogueCluster): Promise<void> {
  return checkAll(host, cluster, 'InactiveExitTimestampMonotonic', /^0$/);
}

export async function checkAll(
  host: Host,
  cluster: CatalogueCluster,
  property: string,
  expected: RegExp,
): Promise<void> {
  const units = unitsOf(cluster);
  const shown = await host.execOrThrow(['systemctl', 'show', '-P', property, ...units]);
  const values = shown.trim().split(/\s+/);
  const wrong = units.filter((_, at) => !expected.test(values[at] ?? ''));
  if (wrong.length > 0) throw new Error(`${host.name} has started ${wrong}`);
}

/** Stores a new value in each server that keeps data, and returns it. */
export async function writeData(cluster: CatalogueCluster): Promise<string> {
  const value = `note${Date.now()}`;
  for (const row of cluster.rows) if (row.data) await asClient(cluster, row, row.data.write, value);
  return value;
}

export function asClient(
  { pc }: CatalogueCluster,
  row: Row,
  line: string,
  value: string,
): Promise<string> {
  return pc.execOrThrow(['sh', '-c', line], { env: { IP: addressOf(row), VALUE: value } });
}

export async function checkUndisturbed(trial: Trial, value: string): Promise<void> {
  const { cluster, owner } = trial;
  await trial.served('afterwards', owner);
  for (const row of cluster.rows) {
    if (row.data && !(await asClient(cluster, row, row.data.read, value)).includes(value))
      throw new Error(`${row.name} has lost its data`);
  }
  await until('nothing is stopped by hand', async () => (await heldIn(cluster)).size === 0, 30_000);
  const { failures } = JSON.parse(await cluster.command('status', '--json')).status.facts;
  if (failures.length > 0) throw new Error(`failures were counted: ${JSON.stringify(failures)}`);
}

async function heldIn(cluster: CatalogueCluster): Promise<ReadonlySet<string>> {
  const problems = (await cluster.problems()) ?? [];
  return new Set(
    problems.flatMap(({ code, about = '' }) => (code === 'stopped-by-hand' ? about : [])),
  );
}

export function unitsOf(
  cluster: CatalogueCluster,
  rows: readonly Row[] = cluster.rows,
): readonly string[] {
  return rows.flatMap(
    (row) => /systemd:([^"]+)/.exec(inRelease(row.resource, cluster.release))?.[1] ?? [],
  );
}
