import type { HostWay } from '../../api/host-check-up.ts';
import type { StatusReport } from '../../api/requests.ts';
import { BY_HAND_LEVEL } from '../../model/levels.ts';
import { synchronizeClock } from '../../model/nodes/time-sync.ts';
import { weaknessesIn } from '../../model/nodes/weaknesses.ts';
import { managerNamed } from '../../model/package-manager/managers.ts';
import { settingCommand } from '../../model/readiness/kernel-settings.ts';
import { shellWord } from '../../model/text/shell-words.ts';
import type { ExaminedHost, Finding } from './finding.ts';

/** Each change of the cluster waits for the disks of a majority of the voters. */
const FSYNC_SLOW_MS = 20;
const FSYNC_BAD_MS = 200;
const FSYNC_STALL_MS = 1000;
const FREE_LOW_MB = 500;
const FREE_BAD_MB = 50;
const FREE_FILES_LOW_PERCENT = 3;
const MEMORY_LOW_PERCENT = 5;
/** A third of the shortest silence after which a node counts as lost. */
const LATE_MS = 150;
const LOOK_UP_SLOW_MS = 1000;

/** Ways to count time that cost a call into slow hardware each. */
const slowClockSources: readonly string[] = ['hpet', 'acpi_pm', 'jiffies', 'pit'];

type Say = (
  severity: Finding['severity'],
  topic: Finding['topic'],
  text: string,
  fix: string,
) => Finding;

/** Problems of a single host. */
export function hostFindings(host: ExaminedHost, status?: StatusReport): readonly Finding[] {
  const say: Say = (severity, topic, text, fix) => ({
    severity,
    topic,
    node: host.node,
    text,
    fix,
  });
  return [
    ...diskFindings(host, say),
    ...processorFindings(host, say, status),
    ...clockFindings(host, say),
    ...unitFindings(host, say, status),
    ...linkFindings(host, say),
    ...sourceFindings(host, say),
    ...neighbourFindings(host, say),
    ...host.checkUp.ways.flatMap((way) => wayFindings(host, way, say)),
    ...nameFindings(host, say),
  ];
}

function diskFindings({ checkUp: { disk } }: ExaminedHost, say: Say): readonly Finding[] {
  const {
    directory,
    fsyncMedianMs = 0,
    fsyncMaxMs = 0,
    freeMb,
    freePercent,
    freeFilesPercent,
  } = disk;
  const found: Finding[] = [];
  if (fsyncMedianMs >= FSYNC_SLOW_MS) {
    const severity = fsyncMedianMs >= FSYNC_BAD_MS ? 'fault' : 'warning';
    const text = `fsync takes ${fsyncMedianMs} ms; every change of the cluster waits for it`;
    found.push(say(severity, 'disk', text, `put ${directory} on a faster disk`));
  } else if (fsyncMaxMs >= FSYNC_STALL_MS) {
    const text = `an fsync took ${fsyncMaxMs} ms (median ${fsyncMedianMs} ms)`;
    found.push(
      say(
        'warning',
        'disk',
        text,
        'find the programs that have written most: ps -eo wbytes,pid,comm --sort -wbytes | head',
      ),
    );
  }
  if (freeMb < FREE_LOW_MB) {
    const severity = freeMb < FREE_BAD_MB ? 'fault' : 'warning';
    const text = `only ${freeMb} MB (${freePercent} %) are free in ${directory}; with a full disk the node cannot vote`;
    found.push(say(severity, 'disk', text, `free some space: du -xh -d 2 ${directory}`));
  }
  if (freeFilesPercent !== undefined && freeFilesPercent < FREE_FILES_LOW_PERCENT) {
    const text = `only ${freeFilesPercent} % of the inodes are free on the file system of ${directory}`;
    found.push(say('warning', 'disk', text, 'remove small files: df -i'));
  }
  return found;
}

function processorFindings(
  { node, checkUp }: ExaminedHost,
  say: Say,
  status: StatusReport | undefined,
): readonly Finding[] {
  const { lateMaxMs, isHeartRealTime, load, count } = checkUp.processor;
  const { totalMb, availableMb } = checkUp.memory;
  const found: Finding[] = [];
  // Only a node of an older version does not report this by itself.
  const { attributes } = status?.facts.members.find((member) => member.node === node) ?? {};
  if (isHeartRealTime === false && weaknessesIn(attributes).length === 0) {
    const text =
      'heartbeats have no real-time priority: with a high CPU load the node may seem lost';
    const fix = 'allow it (LimitRTPRIO=1; in a container CAP_SYS_NICE), then restart holdfast';
    found.push(say('warning', 'processor', text, fix));
  }
  if (lateMaxMs >= LATE_MS) {
    const text = `programs are scheduled up to ${lateMaxMs} ms late (load ${load.toFixed(1)} on ${count} processors)`;
    const fix =
      'reduce the load or add processors; for a virtual machine, check the load of its host (steal time)';
    found.push(say('warning', 'processor', text, fix));
  }
  if (availableMb * 100 < totalMb * MEMORY_LOW_PERCENT) {
    const text = `only ${availableMb} of ${totalMb} MB of memory are available`;
    found.push(
      say('warning', 'memory', text, 'find the largest processes: ps -eo rss,comm --sort -rss'),
    );
  }
  return found;
}

function clockFindings(
  { checkUp: { clock, packageManager } }: ExaminedHost,
  say: Say,
): readonly Finding[] {
  const found: Finding[] = [];
  if (clock.isKept === false) {
    const text = 'its clock is not synchronized (NTP): times in logs and date rules drift';
    found.push(say('warning', 'time', text, synchronizeClock(managerNamed(packageManager))));
  }
  if (clock.source !== undefined && slowClockSources.includes(clock.source)) {
    const text = `the clock source of the kernel is ${clock.source}, which is slow`;
    found.push(
      say(
        'warning',
        'time',
        text,
        'find out why the kernel does not use tsc: journalctl --dmesg --grep clocksource',
      ),
    );
  }
  return found;
}

function unitFindings(
  { checkUp }: ExaminedHost,
  say: Say,
  status?: StatusReport,
): readonly Finding[] {
  const { startsAtBoot, enabledUnits, otherManagers } = checkUp;
  const found: Finding[] = [];
  if (startsAtBoot === false) {
    const text = 'holdfast does not start at boot: its unit is not enabled';
    found.push(say('warning', 'units', text, 'systemctl enable holdfast'));
  }
  if (checkUp.hasGuard === false) {
    const text =
      'the lease has no guard: if holdfast is killed and does not start again, its resources may run twice';
    found.push(say('note', 'units', text, 'journalctl -u holdfast -e'));
  }
  // The manager that the cluster only watches must run, and may rely on those units.
  if (status?.facts.disarmed?.manager !== undefined) return found;
  const areHeldBack = (status?.facts.level ?? 1) >= BY_HAND_LEVEL;
  for (const unit of areHeldBack ? [] : enabledUnits) {
    const text = `${unit} is enabled and starts at boot, although the cluster manages it`;
    found.push(say('warning', 'units', text, `systemctl disable ${shellWord(unit)}`));
  }
  for (const name of otherManagers) {
    const text = `${name} is also running: two cluster managers work against each other`;
    found.push(say('fault', 'units', text, `systemctl disable --now ${shellWord(name)}`));
  }
  return found;
}

function linkFindings({ checkUp, node }: ExaminedHost, say: Say): readonly Finding[] {
  return checkUp.links.flatMap(({ link, host, device }) => {
    if (device !== undefined) return [];
    const text = `no network device has its address ${host} of ${link}`;
    const fix = `bring the device up, or correct the address: holdfast link set ${node} ${link}=ADDRESS`;
    return [say('fault', 'ports', text, fix)];
  });
}

function sourceFindings({ checkUp }: ExaminedHost, say: Say): readonly Finding[] {
  return (checkUp.floatingSources ?? []).map(({ device, address, resource, own }) => {
    const text = `uses the floating address ${address} on ${device} as its source address, not its own ${own}: when ${resource} moves, connections break and ${own} may be removed`;
    const fix = `on this node: ${settingCommand({ path: `net/ipv4/conf/${device}/promote_secondaries`, value: '1' })} && holdfast resource restart ${resource}`;
    return say('fault', 'ports', text, fix);
  });
}

/** The kernel sends nothing to a host for which the table has no room. Clients need entries too. */
function neighbourFindings(
  { checkUp: { neighbours } }: ExaminedHost,
  say: Say,
): readonly Finding[] {
  if (neighbours === undefined || 2 * neighbours.needed <= neighbours.limit) return [];
  const { family, limit, needed } = neighbours;
  const text = `its neighbour table (ARP) holds ${limit} addresses, and the nodes have ${needed}: when it is full, nodes are lost`;
  const fix = `on this node: ${settingCommand({ path: `net/${family}/neigh/default/gc_thresh3`, value: String(4 * needed) })}`;
  return [say('warning', 'ports', text, fix)];
}

function wayFindings({ checkUp, node }: ExaminedHost, way: HostWay, say: Say): readonly Finding[] {
  const { peer, link, host, port, hears, stream, takesLarge } = way;
  const place = `${peer} on ${link} (${host}`;
  const hasNothing = hears !== true && stream !== 'open';
  // A peer that is off, and a missing address of this host, are reported elsewhere.
  if ((hears === undefined && stream !== 'open') || stream === 'no-address') return [];
  if (hasNothing) {
    const fix = `check the cable, the routes and the firewalls: UDP and TCP port ${port} must be open on both`;
    return [say('fault', 'ports', `no packets pass between it and ${place} port ${port})`, fix)];
  }
  const found: Finding[] = [];
  if (hears === false) {
    const text = `receives no heartbeats from ${place}): UDP port ${port} is closed`;
    found.push(say('fault', 'ports', text, openPort('udp', port, node)));
  }
  if (stream !== 'open') {
    const how = stream === 'refused' ? 'refuses connections to' : 'does not answer on';
    const text = `${place}) ${how} TCP port ${port}: one path less for data between the nodes. If the port is open there, check the outgoing rules of ${node}`;
    found.push(say('fault', 'ports', text, openPort('tcp', port, peer)));
  }
  if (takesLarge === false) {
    const mtu = checkUp.links.find((item) => item.link === link)?.mtu;
    const text = `packets of ${mtu} bytes (its MTU) do not reach ${place})`;
    const fix = 'set the same MTU on the hosts and on every switch in between';
    found.push(say('fault', 'mtu', text, fix));
  }
  return found;
}

/** A rule at the end of the chain would come after the one that drops the packets. */
export function openPort(protocol: 'udp' | 'tcp', port: number, where: string): string {
  return `open it in the firewall of ${where}; with ufw: ufw allow ${port}/${protocol}; with nftables, until the next boot: nft insert rule inet filter input ${protocol} dport ${port} accept`;
}

function nameFindings({ checkUp, node }: ExaminedHost, say: Say): readonly Finding[] {
  const { addresses, slowestMs } = checkUp.names;
  const found: Finding[] = [];
  for (const peer of new Set(checkUp.ways.map((way) => way.peer))) {
    const known = checkUp.ways.filter((way) => way.peer === peer).map(({ host }) => host);
    const meant = addresses[peer] ?? [];
    if (peer === node || meant.length === 0 || meant.some((it) => known.includes(it))) continue;
    const text = `resolves the name ${peer} to ${meant.join(', ')}, but that node has ${known.join(', ')}`;
    found.push(say('warning', 'names', text, `correct its /etc/hosts: ${known[0]} ${peer}`));
  }
  if (slowestMs >= LOOK_UP_SLOW_MS) {
    const text = `name resolution takes ${slowestMs} ms; services that use it start late`;
    found.push(
      say('warning', 'names', text, 'add the nodes to /etc/hosts, or repair its DNS resolver'),
    );
  }
  return found;
}
