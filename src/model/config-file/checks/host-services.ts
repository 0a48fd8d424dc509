import type { ClusterConfig } from '../../config.ts';
import { fullUnitOf } from '../../kinds/kinds.ts';
import { primitivesOf } from '../../resources/resources.ts';
import { isWarm } from '../../resources/warm-standby.ts';
import type { LateProblem } from '../problem-at.ts';

/** What a host lacks without each of these services. */
const purposes: Readonly<Record<string, string>> = {
  'rsyslog syslog syslog-ng': 'their own log files',
  'chrony chronyd ntp ntpd ntpsec openntpd systemd-timesyncd': 'a synchronized clock',
  'ssh sshd': 'logins by SSH',
  'cron crond': 'their own cron jobs',
  'firewalld nftables ufw': 'a firewall',
  'sssd nslcd systemd-logind': 'logins',
  'systemd-resolved': 'name resolution',
  auditd: 'an audit log',
  'iscsid multipathd': 'their storage',
};

/** Reports services that each host needs for itself, and that the cluster would run on one node only. */
export function hostServices({ resources }: ClusterConfig): readonly LateProblem[] {
  const single = resources.filter((top) => top.kind !== 'clone' && !isWarm(top));
  return single.flatMap(primitivesOf).flatMap(({ id, agent }) => {
    const name = fullUnitOf(agent)?.replace(/\.service$/, '') ?? '';
    const [, purpose] =
      Object.entries(purposes).find(([names]) => names.split(' ').includes(name)) ?? [];
    const message = `${id} stops ${name} on all nodes but one, which leaves the others without ${purpose}`;
    const hint =
      'run it on every node, as a clone or in a group with `warm-standby: true`, or use a second unit for the clients';
    return purpose === undefined ? [] : [{ path: ['resources', id, 'agent'], message, hint }];
  });
}
