import { awayAdvice } from '../../api/away-advice.ts';
import { problemsOf } from '../../api/problems.ts';
import type { ProblemCode } from '../../api/status-problem.ts';
import { sortedTexts } from '../../base/order.ts';
import { SYNCHRONIZE_CLOCK } from '../../model/nodes/time-sync.ts';
import { managerNamed } from '../../model/package-manager/managers.ts';
import { listText } from '../../model/reason-text.ts';
import { clockDifferenceText } from '../../model/text/duration.ts';
import type { Examination, ExaminedHost, Finding } from './finding.ts';
import { siteFindings } from './site-findings.ts';

const CLOCK_WARNING_MS = 500;
/** In place of the advice to run this very command. */
const IF_NO_CAUSE = 'if no other finding names the cause: holdfast link status';
/** Notes that matter for a failover: it has fewer places to go to, or is less certain. */
const weakFailover: ReadonlySet<ProblemCode> = new Set([
  'single-node',
  'single-point-of-failure',
  'node-left',
  'node-leaving',
  'quorum-at-risk',
  'host-weaker',
  'node-reset',
  'ca-key',
]);

/** Problems that show only when hosts are compared, and those that the cluster itself reports. */
export function clusterFindings(examination: Examination): readonly Finding[] {
  const { hosts } = examination;
  return [
    ...statusFindings(examination),
    ...clockFindings(hosts),
    ...sameFindings(hosts),
    ...versionFindings(hosts),
    ...mtuFindings(hosts),
    ...siteFindings(examination.status),
  ];
}

function statusFindings({ status, missing, trouble }: Examination): readonly Finding[] {
  if (status === undefined) {
    const text = `${trouble?.message ?? 'no agent answers'}: only this host was checked`;
    const fix =
      trouble?.hint ?? 'find out why the agent does not answer: journalctl -u holdfast -e';
    return [{ severity: 'fault', topic: 'cluster', node: undefined, text, fix }];
  }
  const problems = problemsOf(status)
    // The clocks were measured for the findings below.
    .filter(({ code }) => code !== 'clocks-differ')
    .filter(({ severity, code }) => severity !== 'note' || weakFailover.has(code))
    .map(({ severity, text, next = 'holdfast status', remedies }): Finding => {
      const rank = severity === 'critical' ? 'fault' : severity;
      const fix = next === 'holdfast doctor' ? IF_NO_CAUSE : next;
      return { severity: rank, topic: 'cluster', node: undefined, text, fix, remedies };
    });
  const away = new Set<string>(
    status.facts.members.filter(({ presence }) => presence !== 'joined').map(({ node }) => node),
  );
  // The other nodes refuse a removed one, whether they run or not.
  const unasked = (status.removedBy === undefined ? missing : []).map(
    ({ node, reason, isShared = false }): Finding => ({
      severity: away.has(node) || isShared ? 'note' : 'warning',
      topic: 'node',
      node,
      text: isShared ? reason : `could not be checked: ${reason}`,
      fix: isShared ? 'there: holdfast witness list' : awayAdvice(status, node),
    }),
  );
  return [...problems, ...unasked];
}

function clockFindings(hosts: readonly ExaminedHost[]): readonly Finding[] {
  const own = hosts.find(({ clock }) => clock === undefined)?.node ?? 'this node';
  return hosts.flatMap(({ node, clock }) => {
    if (clock === undefined) return [];
    const aheadMs = clock.aheadMs;
    if (Math.abs(aheadMs) - clock.uncertainMs < CLOCK_WARNING_MS) return [];
    const side = aheadMs > 0 ? 'ahead of' : 'behind';
    const text = `its clock is ${clockDifferenceText(aheadMs)} ${side} that of ${own}; times in logs are misleading, and date rules begin and end at the wrong time`;
    const fix = `on both: ${SYNCHRONIZE_CLOCK}`;
    return [{ severity: 'warning', topic: 'time', node, text, fix }];
  });
}

function sameFindings(hosts: readonly ExaminedHost[]): readonly Finding[] {
  const names = groupsOf(hosts, ({ checkUp }) => checkUp.hostName).map(({ value, nodes }) =>
    finding(
      'warning',
      'names',
      `${listText(nodes)} have the same host name, ${value}: services that use the host name may fail`,
      'hostnamectl set-hostname NAME',
    ),
  );
  const machines = groupsOf(hosts, ({ checkUp }) => checkUp.machineId).map(({ nodes }) =>
    finding(
      'warning',
      'names',
      `${listText(nodes)} have the same machine-id, like copies of one image: DHCP and the journal treat them as one machine`,
      // An id that D-Bus still has would be used again.
      'on all but one: rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup, then reboot',
    ),
  );
  return [...names, ...machines];
}

function versionFindings(hosts: readonly ExaminedHost[]): readonly Finding[] {
  const packages = sortedTexts(
    new Set(hosts.flatMap(({ checkUp }) => Object.keys(checkUp.packages))),
  );
  const found: Finding[] = [];
  const programs = differing(hosts, ({ checkUp }) => checkUp.program);
  if (programs !== undefined) {
    const text = `the nodes run different versions of holdfast: ${programs}`;
    found.push(finding('warning', 'versions', text, 'holdfast cluster upgrade --package FILE'));
  }
  // Already reported if the programs differ; an older program does not report its package.
  const builds = differing(hosts, ({ checkUp }) => checkUp.packages.holdfast ?? 'none');
  if (programs === undefined && builds !== undefined && !builds.includes('none')) {
    const text = `the nodes have different builds of holdfast: ${builds}`;
    found.push(finding('note', 'versions', text, 'holdfast cluster upgrade --package FILE'));
  }
  // Different distributions cannot have the same versions.
  for (const [manager, alike] of Map.groupBy(hosts, (it) =>
    managerNamed(it.checkUp.packageManager),
  )) {
    for (const name of packages.filter((it) => it !== 'holdfast')) {
      // The resource agents are installed only where they are needed, and `status` names a node that lacks one.
      const absent = name.startsWith('resource-agents') ? undefined : 'none';
      const versions = differing(alike, ({ checkUp }) => checkUp.packages[name] ?? absent);
      if (versions === undefined) continue;
      const text = `${name} differs: ${versions}; a service may work on one node and not on another`;
      const where = alike.length === hosts.length ? 'all nodes' : 'these nodes';
      found.push(finding('warning', 'versions', text, `on ${where}: ${manager.updateHint(name)}`));
    }
  }
  return found;
}

function mtuFindings(hosts: readonly ExaminedHost[]): readonly Finding[] {
  const links = sortedTexts(
    new Set(hosts.flatMap(({ checkUp }) => checkUp.links.map(({ link }) => link))),
  );
  return links.flatMap((link) => {
    const mtus = differing(hosts, ({ checkUp }) => {
      const mtu = checkUp.links.find((item) => item.link === link)?.mtu;
      return mtu === undefined ? undefined : String(mtu);
    });
    if (mtus === undefined) return [];
    const text = `the MTU on ${link} differs: ${mtus}; large packets may be lost`;
    return [
      finding('warning', 'mtu', text, 'ip link set DEVICE mtu NUMBER, and where it is configured'),
    ];
  });
}

/** `alpha 1500, beta 9000` where hosts differ; undefined where all say the same. */
function differing(
  hosts: readonly ExaminedHost[],
  said: (host: ExaminedHost) => string | undefined,
): string | undefined {
  const answers = hosts.flatMap((host) => {
    const value = said(host);
    return value === undefined ? [] : [{ node: host.node, value }];
  });
  if (new Set(answers.map(({ value }) => value)).size < 2) return undefined;
  return answers.map(({ node, value }) => `${node} ${value}`).join(', ');
}

/** Values that several hosts have, and should not share. */
function groupsOf(
  hosts: readonly ExaminedHost[],
  said: (host: ExaminedHost) => string | undefined,
): readonly { readonly value: string; readonly nodes: readonly string[] }[] {
  const byValue = Map.groupBy(hosts, said);
  return [...byValue].flatMap(([value, group]) =>
    value === undefined || value === '' || group.length < 2
      ? []
      : [{ value, nodes: group.map(({ node }) => node) }],
  );
}

function finding(
  severity: Finding['severity'],
  topic: Finding['topic'],
  text: string,
  fix: string,
): Finding {
  return { severity, topic, node: undefined, text, fix };
}
