import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { holdfast, install, TestPackages, until } from '../machines/machine-cluster.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const statusMostMs = 60;
/** Of the time of `crm status`, and of that of `pcs status`. */
const crmPartMost = 0.33;
const pcsPartMost = 0.1;

const ours = 'holdfast status';
const node = 'an empty program of Node.js';
/** As lines of a shell. */
const commands: Readonly<Record<string, string>> = {
  [ours]: ours,
  'holdfast status --json': 'holdfast status --json',
  'holdfast complete': 'holdfast complete resource move ""',
  [node]: '/usr/lib/holdfast/node/bin/node /srv/empty.js',
  'crm_mon -1': 'crm_mon -1',
  'crm status': 'crm status',
  'pcs status': 'pcs status',
};

const ourConfig = `cluster: peers
resources:
  one: { agent: "ocf:heartbeat:Dummy" }
  two: { agent: "ocf:heartbeat:Dummy" }
  three: { agent: "ocf:heartbeat:Dummy" }
`;

const corosyncConfig = (host: Host): string => `totem {
  version: 2
  cluster_name: peers
  transport: udpu
}
nodelist {
  node {
    name: ${host.name}
    nodeid: 1
    ring0_addr: ${host.address(0)}
  }
}
quorum {
  provider: corosync_votequorum
}
logging {
  to_syslog: yes
}
`;

/**
 * `holdfast status` of the installed package beside the same question to Pacemaker, on one host that runs a cluster of each
 * with three resources: whole processes, in turn.
 */
export async function peers({ runs, report, progress }: BenchOptions): Promise<void> {
  const made = new TestPackages();
  const { deb } = await made.current();
  const lab = await Lab.up({
    name: 'bench-peers',
    hosts: 1,
    machines: true,
    owned: true,
    packages: ['pacemaker', 'corosync', 'crmsh', 'pcs'],
    say: progress,
  });
  try {
    const [host] = lab.hosts;
    if (host === undefined) throw new Error('no host');
    await startOurs(host, deb);
    await startPacemaker(host);
    const times = await timesOf(host, runs);
    const part = (peer: string): readonly number[] =>
      (times[ours] ?? []).map((ms, run) => ms / (times[peer]?.[run] ?? 0));
    for (const [metric, samples] of Object.entries(times)) {
      const target = metric === ours ? { medianMost: statusMostMs } : undefined;
      report(measurement({ name: 'peers', metric, unit: 'ms' }, samples, target));
    }
    for (const [peer, medianMost] of [
      ['crm status', crmPartMost],
      ['pcs status', pcsPartMost],
    ] as const) {
      const title = { name: 'peers', metric: `${ours} / ${peer}`, unit: '' };
      report(measurement(title, part(peer), { medianMost }));
    }
  } finally {
    await lab.down();
    made.remove();
  }
}

async function startOurs(host: Host, deb: string): Promise<void> {
  await install(host, deb);
  await holdfast(host, 'cluster', 'init', 'peers', '--link', host.address(0));
  await host.execOrThrow(['systemctl', 'start', 'holdfast']);
  await host.writeFile('/srv/cluster.yaml', ourConfig);
  await until('holdfast has applied it', async () => {
    await holdfast(host, 'apply', '--yes', '-f', '/srv/cluster.yaml', '--wait');
    return true;
  });
  await host.writeFile('/srv/empty.js', '');
}

async function startPacemaker(host: Host): Promise<void> {
  await host.writeFile('/etc/corosync/corosync.conf', corosyncConfig(host));
  await host.execOrThrow(['systemctl', 'start', 'corosync', 'pacemaker']);
  await until('Pacemaker is ready', async () => {
    const { stdout } = await host.exec(['crm_mon', '-1']);
    return stdout.includes('with quorum') && stdout.includes('Online');
  });
  await host.execOrThrow(['crm', 'configure', 'property', 'stonith-enabled=false']);
  for (const name of ['one', 'two', 'three']) {
    await host.execOrThrow(['crm', 'configure', 'primitive', name, 'ocf:heartbeat:Dummy']);
  }
  await until('Pacemaker runs all three', async () => {
    const { stdout } = await host.exec(['crm_mon', '-1']);
    return stdout.match(/Started/g)?.length === 3;
  });
}

/** Of each command its times in ms; measured by a shell on the host, which is not itself a part of them. */
async function timesOf(host: Host, runs: number): Promise<Readonly<Record<string, number[]>>> {
  const timed = Object.values(commands).map(
    (line) => `began=$EPOCHREALTIME
      ${line} >/dev/null 2>&1 || { echo "failed: ${line.replaceAll('"', '')}" >&2; exit 1; }
      ended=$EPOCHREALTIME
      echo $(( \${ended/./} - \${began/./} ))`,
  );
  // The first round fills caches.
  const script = `for run in $(seq 0 ${runs}); do
    ${timed.join('\n')}
  done`;
  const lines = (await host.execOrThrow(['/bin/bash', '-c', script])).trim().split('\n');
  const names = Object.keys(commands);
  const times = lines.map((microseconds) => Number(microseconds) / 1000).slice(names.length);
  return Object.fromEntries(
    names.map((name, at) => [name, times.filter((_, i) => i % names.length === at)]),
  );
}
