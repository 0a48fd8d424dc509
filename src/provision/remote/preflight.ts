import { networkOf } from '../../model/network/networks.ts';
import { synchronizeClock } from '../../model/nodes/time-sync.ts';
import { apt, interruptedDpkg } from '../../model/package-manager/apt.ts';
import { managerOf } from '../../model/package-manager/managers.ts';
import type { PackageManager } from '../../model/package-manager/package-manager.ts';
import type { LocalLink } from '../local-types.ts';
import type { Fault, FaultTopic } from './fault.ts';
import type { HostFacts } from './host-facts.ts';
import { type InstallationPlan, packagesOf } from './installation-plan.ts';
import { programPrefix } from './probe-script.ts';
import { protectionWarnings } from './protection-warnings.ts';

/** A host that answered: its facts, and its clock relative to this one's. */
export interface SurveyedHost {
  readonly host: string;
  /** The present or future name of its node. */
  readonly node: string;
  readonly facts: HostFacts;
  /** How far its clock is ahead of this machine's, in ms, and by how much that may be wrong. */
  readonly clock: { readonly aheadMs: number; readonly toleranceMs: number };
  readonly links: readonly LocalLink[];
}

export interface PreflightQuestion {
  readonly port: number;
  /** What is going to be installed on a host. */
  readonly planFor: (facts: HostFacts) => InstallationPlan;
  readonly cluster: string;
  /** Other nodes run the services already: a host may join without them. */
  readonly hasOthers?: boolean;
  /** The manager that those only watch. */
  readonly watched?: string | undefined;
  /** No service writes shared data, so that a host which freezes and wakes up does no harm. */
  readonly isStateless?: boolean;
}

/** Certificates begin to be valid five minutes before they are made; people compare logs to the second. */
const clockSkewMaxMs = 5000;
/** A package as it is unpacked, and as it is while it is replaced. */
const programsMb = 400;
/** The log, its snapshots and the decisions that are kept. */
const stateMb = 200;
/** systemd 247: the first one with what the unit needs. */
const systemdMin = 247;

/** All that speaks against making these hosts one cluster. The same facts give the same faults, in the same order. */
export function preflight(
  hosts: readonly SurveyedHost[],
  question: PreflightQuestion,
): readonly Fault[] {
  return [
    ...hosts.flatMap((host) => [
      ...sameHost(host, hosts),
      ...systemFaults(host, question),
      ...clockFaults(host, hosts),
      ...nameFaults(host, hosts),
      ...networkFaults(host, hosts, question),
      ...diskFaults(host),
      ...protectionWarnings(host.host, host.facts),
      ...(question.isStateless === true ? [] : watchdogFaults(host)),
      ...leftovers(host, hosts, question),
      ...packageFaults(host, question),
    ]),
    ...architectures(hosts),
  ];
}

function fault(host: SurveyedHost, topic: FaultTopic, text: string, fix: string): Fault {
  return { host: host.host, severity: 'fault', topic, text, fix };
}

function warning(host: SurveyedHost, topic: FaultTopic, text: string, fix: string): Fault {
  return { host: host.host, severity: 'warning', topic, text, fix };
}

/** A server alone does not show which of its networks the later nodes will share. Undefined: it has only one. */
function otherNetworksFix({ addresses }: HostFacts): string | undefined {
  const ipv4 = addresses.filter(({ address }) => !address.includes(':'));
  const usable = (ipv4.length > 0 ? ipv4 : addresses).filter(
    ({ address, prefix }) => prefix < (address.includes(':') ? 128 : 32),
  );
  const networks = new Set(usable.map(({ address, prefix }) => networkOf(address, prefix)));
  if (networks.size < 2) return undefined;
  const flags = [...networks].map((network) => `--link ${network}`).join(' ');
  return `name those of its networks that the later nodes will have too: ${flags}`;
}

function managerOn({ facts }: SurveyedHost): PackageManager {
  return managerOf(facts.distribution) ?? apt;
}

function sameHost(host: SurveyedHost, hosts: readonly SurveyedHost[]): readonly Fault[] {
  const before = hosts.slice(0, hosts.indexOf(host));
  const twin = before.find(({ facts }) => facts.bootId === host.facts.bootId);
  if (twin !== undefined) {
    return [fault(host, 'name', `is the same machine as ${twin.host}`, 'name each machine once')];
  }
  const namesake = before.find(({ node }) => node === host.node);
  if (namesake === undefined) return [];
  const text = `has the same name as ${namesake.host}: ${host.node}`;
  return [fault(host, 'name', text, `hostnamectl set-hostname NAME, or --nodes NAME=${host.host}`)];
}

function systemFaults(host: SurveyedHost, question: PreflightQuestion): readonly Fault[] {
  const { distribution, systemd, architecture } = host.facts;
  const faults: Fault[] = [];
  const isDebian = distribution.id === 'debian';
  const { holdfast: source, repository } = question.planFor(host.facts);
  const manager = managerOf(distribution);
  const name = `${distribution.id} ${distribution.version}`.trim() || 'an unknown distribution';
  const isPackaged =
    repository !== undefined || (source !== undefined && source.kind !== 'tarball');
  if (manager === undefined && isPackaged) {
    const text = `runs ${name}, for which there is no package`;
    faults.push(fault(host, 'distribution', text, 'use the tarball'));
  } else if (
    (source?.kind === 'deb' || source?.kind === 'rpm') &&
    source.kind !== manager?.format
  ) {
    const text = `runs ${name}, which cannot install the ${source.kind}`;
    const fix = `take the ${manager?.format}, or --repository for hosts of several kinds`;
    faults.push(fault(host, 'distribution', text, fix));
  } else if (isDebian && Number(distribution.version) < 11) {
    const text = `runs Debian ${distribution.version}, which is too old`;
    faults.push(fault(host, 'distribution', text, 'upgrade it to Debian 11 or later'));
  }
  if (systemd === undefined) {
    const fix = `boot it with systemd: ${managerOn(host).hint('systemd-sysv')}, then reboot`;
    faults.push(fault(host, 'systemd', 'was not booted by systemd', fix));
  } else if (systemd < systemdMin) {
    const text = `has systemd ${systemd}, which is older than ${systemdMin}`;
    faults.push(fault(host, 'systemd', text, 'upgrade the distribution'));
  }
  const wanted = source?.kind === 'repository' ? undefined : source?.architecture;
  if (wanted !== undefined && wanted !== architecture) {
    const text = `is ${architecture}, and the package is for ${wanted}`;
    faults.push(fault(host, 'architecture', text, `take the package for ${architecture}`));
  }
  return faults;
}

/** One cluster may be of several kinds of machines only where each has its own package already. */
function architectures(hosts: readonly SurveyedHost[]): readonly Fault[] {
  const known = ['amd64', 'arm64'];
  return hosts
    .filter(({ facts }) => !known.includes(facts.architecture))
    .map((host) => {
      const text = `is ${host.facts.architecture || 'of an unknown architecture'}, for which there is no package`;
      return fault(host, 'architecture', text, `use a machine that is ${known.join(' or ')}`);
    });
}

/** Against the middle one of all clocks: this machine's own may be the wrong one. */
function clockFaults(host: SurveyedHost, hosts: readonly SurveyedHost[]): readonly Fault[] {
  const sorted = hosts.map(({ clock }) => clock.aheadMs).sort((a, b) => a - b);
  const middle = sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
  const offMs = host.clock.aheadMs - middle;
  if (Math.abs(offMs) <= clockSkewMaxMs + host.clock.toleranceMs) return [];
  const others = hosts.find(({ clock }) => clock.aheadMs === middle);
  const words = `${Math.round(Math.abs(offMs) / 1000)} s ${offMs > 0 ? 'ahead of' : 'behind'}`;
  const text = `its clock is ${words} that of ${others?.host ?? 'the others'}`;
  return [fault(host, 'time', text, synchronizeClock(managerOn(host)))];
}

/** Names are for people and for some resource agents; a wrong meaning is worse than none. */
function nameFaults(host: SurveyedHost, hosts: readonly SurveyedHost[]): readonly Fault[] {
  return hosts.flatMap((other) => {
    if (other === host) return [];
    const meaning = host.facts.names[other.node];
    const own = other.facts.addresses.map(({ address }) => address);
    const right = other.links[0]?.host ?? own[0] ?? '';
    const fix = `echo '${right} ${other.node}' >> /etc/hosts`;
    if (meaning === undefined || meaning === '') {
      const text = `does not know the name ${other.node}, which some resource agents need`;
      return [warning(host, 'name', text, fix)];
    }
    if (own.includes(meaning)) return [];
    const text = `resolves the name ${other.node} to ${meaning}, which is not an address of ${other.host}`;
    return [
      fault(host, 'name', text, `correct it in /etc/hosts or the DNS: ${right} ${other.node}`),
    ];
  });
}

function networkFaults(
  host: SurveyedHost,
  hosts: readonly SurveyedHost[],
  question: PreflightQuestion,
): readonly Fault[] {
  const { facts, links } = host;
  const faults: Fault[] = [];
  const owners = facts.portOwners.filter(
    (owner) => facts.member === undefined || owner === 'something',
  );
  if (owners.length > 0 && facts.member === undefined) {
    const text = `port ${question.port} is in use by ${owners.join(' and ')}`;
    faults.push(fault(host, 'port', text, 'end it, or choose another port: --port'));
  }
  if (links.length === 1) {
    const text = 'has one network path only: its loss separates it from the others';
    const isFirst = hosts.length === 1 && question.hasOthers !== true;
    const fix =
      (isFirst && otherNetworksFix(facts)) || 'add a second network card in another network';
    faults.push(warning(host, 'path', text, fix));
  }
  for (const { link, host: address } of links) {
    const device = deviceOf(facts, address);
    if (device !== undefined && facts.dark.includes(device)) {
      const text = `${device} (${link}, ${address}) is down or has no cable`;
      faults.push(fault(host, 'path', text, `ip link set ${device} up, and look at the cable`));
    }
    const differing = hosts.find((other) => mtuOf(other, link) > mtuOf(host, link));
    if (device === undefined || differing === undefined) continue;
    const text = `${device} (${link}) has MTU ${mtuOf(host, link)}, and ${differing.host} has ${mtuOf(differing, link)}`;
    faults.push(fault(host, 'mtu', text, `ip link set ${device} mtu ${mtuOf(differing, link)}`));
  }
  return faults;
}

function mtuOf({ facts, links }: SurveyedHost, link: string): number {
  const address = links.find((it) => it.link === link)?.host;
  const device = address === undefined ? undefined : deviceOf(facts, address);
  return device === undefined ? 0 : (facts.mtus[device] ?? 0);
}

export function deviceOf(facts: HostFacts, address: string): string | undefined {
  return facts.addresses.find((it) => it.address === address)?.device;
}

function diskFaults(host: SurveyedHost): readonly Fault[] {
  const { freeMb, readOnly, installed } = host.facts;
  const faults: Fault[] = [];
  const needs = { '/usr': installed === undefined ? programsMb : 0, '/var/lib': stateMb };
  for (const [directory, mb] of Object.entries(needs)) {
    const free = freeMb[directory];
    if (free === undefined || free >= mb) continue;
    const text = `${directory} has ${free} MB left, and ${mb} MB are needed`;
    faults.push(
      fault(host, 'disk', text, `${managerOn(host).cleanHint}, or make the file system larger`),
    );
  }
  if (readOnly.length > 0) {
    const text = `${readOnly.join(', ')} cannot be written`;
    faults.push(fault(host, 'disk', text, `mount -o remount,rw ${readOnly[0]}`));
  }
  return faults;
}

function watchdogFaults(host: SurveyedHost): readonly Fault[] {
  if (host.facts.watchdogs.length > 0) return [];
  const text = 'has no watchdog: if it freezes and wakes up again, it may still write';
  const fix =
    'configure a watchdog or a fence device: docs/guides/fencing.md, holdfast help protection';
  return [warning(host, 'watchdog', text, fix)];
}

/** Makes a former node a new host, and keeps its files. It names the host, because it would ruin a working node. */
export function stateAside(host: string): string {
  const moves = ['/etc/holdfast', '/var/lib/holdfast'].map(
    (it) => `mv ${it} ${it}.old.$(date +%s)`,
  );
  return `on ${host}: systemctl stop holdfast; ${moves.join('; ')}`;
}

function leftovers(
  host: SurveyedHost,
  hosts: readonly SurveyedHost[],
  question: PreflightQuestion,
): readonly Fault[] {
  const { member, hasOldLog, otherStacks } = host.facts;
  const faults = otherStacks.map((stack) =>
    fault(host, 'leftover', `${stack} is running`, stackRemedy(stack, question)),
  );
  if (hasOldLog) {
    faults.push(fault(host, 'leftover', 'has the log of a former node', stateAside(host.host)));
  }
  if (member === undefined) return faults;
  const first = hosts.find(({ facts }) => facts.member?.cluster === question.cluster)?.facts.member;
  if (member.cluster !== question.cluster) {
    const text = `is node ${member.node} of cluster ${member.cluster}`;
    faults.push(
      fault(host, 'leftover', text, `if that is not needed any more, ${stateAside(host.host)}`),
    );
  } else if (first !== undefined && member.clusterId !== first.clusterId) {
    const text = `is node ${member.node} of another cluster with the same name, ${member.cluster}`;
    faults.push(
      fault(host, 'leftover', text, `if that is not needed any more, ${stateAside(host.host)}`),
    );
  } else if (member.node !== host.node) {
    const text = `is node ${member.node} of this cluster, not ${host.node}`;
    faults.push(fault(host, 'leftover', text, `--nodes ${member.node}=${host.host}`));
  }
  return faults;
}

/** `systemctl stop` also stops the services of that manager. */
function stackRemedy(unit: string, { hasOthers, watched }: PreflightQuestion): string {
  if (watched !== undefined) return `holdfast adopt ${watched} adds it without a stop`;
  const stop = `systemctl disable --now ${unit}`;
  if (hasOthers === true || unit === 'sbd') return stop;
  const manager = unit === 'keepalived' ? unit : 'pacemaker';
  return `holdfast adopt ${manager} takes its services over without a stop; or ${stop}`;
}

function packageFaults(host: SurveyedHost, question: PreflightQuestion): readonly Fault[] {
  const { installed, isDpkgBroken, missing, distribution } = host.facts;
  const { holdfast, brought, manager, likeness } = question.planFor(host.facts);
  const faults: Fault[] = [];
  if (installed === undefined && holdfast === undefined) {
    const fix = '--package FILE, or --repository URL --repository-key FILE';
    faults.push(fault(host, 'package', 'holdfast is not installed', fix));
  }
  const usesManager = brought.length > 0 || (holdfast !== undefined && holdfast.kind !== 'tarball');
  if (isDpkgBroken && manager === apt && usesManager && !likeness?.isContinued) {
    const text = 'dpkg was interrupted in the middle of an installation';
    faults.push(fault(host, 'package', text, interruptedDpkg.hint));
  }
  for (const agent of missing.filter((thing) => !brought.includes(thing))) {
    if (likeness?.unpackaged.includes(agent)) {
      const text = `lacks ${agent}, which ${likeness.origin} has from no package`;
      faults.push(
        fault(
          host,
          'agent',
          text,
          'copy its unit file and its program, then: systemctl daemon-reload',
        ),
      );
      continue;
    }
    const names = managerOf(distribution) ? packagesOf(agent, distribution, true) : [];
    const fix =
      names.length === 0
        ? 'install the package that brings it'
        : `${manager.hint(...names)}, or --install`;
    const isProgram = agent.startsWith(programPrefix);
    const what = isProgram ? `the program ${agent.slice(programPrefix.length)}` : agent;
    const say = isProgram || question.hasOthers === true ? warning : fault;
    faults.push(say(host, 'agent', `lacks ${what}, which the configuration uses`, fix));
  }
  return faults;
}
