import type { MemberStatus } from '../../../model/status.ts';
import { unreachable } from '../../../provision/remote/add-node.ts';
import type { Fault } from '../../../provision/remote/fault.ts';
import { firewallFix } from '../../../provision/remote/reach-probe.ts';
import type { OpenHost } from '../../../provision/remote/survey.ts';
import { fault } from './faults.ts';

/** Firewalls that load saved rules at a boot: the commands that print the rules of now, and the saved ones. ufw saves each rule. */
const firewalls = [
  {
    unit: 'nftables',
    present: 'nft list ruleset',
    saved: 'included /etc/nftables.conf /etc/sysconfig/nftables.conf',
  },
  { unit: 'netfilter-persistent', present: 'iptables-save', saved: 'cat /etc/iptables/rules.v4' },
  { unit: 'iptables', present: 'iptables-save', saved: 'cat /etc/sysconfig/iptables' },
  {
    unit: 'firewalld',
    present: 'firewall-cmd --list-all-zones',
    saved: 'firewall-cmd --permanent --list-all-zones',
  },
] as const;

/** Prints files of nft(8), and those that they include, three levels deep. */
const included = `depth=
included() {
  for file; do
    [ -f "$file" ] || continue
    cat "$file"
    [ "$depth" = ... ] || (depth=$depth. && cd /etc && included $(sed -n 's/^[[:space:]]*include[[:space:]]*"\\([^"]*\\)".*/\\1/p' "$file"))
  done
}`;

/** What keeps a node from joining again after a boot. Connections that are open now do not show that. */
export async function bootFaults(
  open: OpenHost,
  members: readonly MemberStatus[],
): Promise<readonly Fault[]> {
  const { host, node, remote } = open;
  const questions = firewalls.map(
    ({ unit, present, saved }) => `if systemctl is-enabled -q ${unit}; then
  ${present} | sed 's/^/present /'
  ${saved} | sed 's/^/saved /'
fi`,
  );
  const script = `${included}\nsystemctl is-enabled holdfast\n${questions.join('\n')}\ntrue`;
  const answer = await remote.readOrThrow('the questions about its next boot', script);
  const addresses = members.find((member) => member.node === node)?.addresses ?? [];
  const unsaved = [...new Set(addresses.map(({ port }) => port))].flatMap((port) => {
    const missing = unsavedProtocols(answer, port)
      .map((it) => it.toUpperCase())
      .join(' and ');
    const text = `has no saved firewall rule for ${missing} port ${port}, which it needs after a boot`;
    return missing === ''
      ? []
      : { ...fault(host, text, firewallFix(port, host)), topic: 'port' as const };
  });
  const isEnabled = answer.startsWith('enabled\n');
  return [
    ...(isEnabled
      ? []
      : [fault(host, 'does not start holdfast at a boot', 'systemctl enable holdfast')]),
    ...unsaved,
    ...(await unreachable(
      open,
      members.filter((member) => member.node !== node),
    )),
  ];
}

/** If the lines `present RULE` name a port, the protocols for which the lines `saved RULE` do not. */
export function unsavedProtocols(rules: string, port: number): readonly string[] {
  const names = new RegExp(`\\b${port}\\b|services:.* holdfast(?: |$)|service name="holdfast"`);
  const lines = rules
    .split('\n')
    .map((line) => line.replace(/#.*/, ''))
    .filter((line) => names.test(line));
  if (!lines.some((line) => line.startsWith('present '))) return [];
  const saved = lines.filter((line) => line.startsWith('saved '));
  // A line without a protocol is a variable, a set or a service.
  return ['tcp', 'udp'].filter(
    (protocol) => !saved.some((line) => line.includes(protocol) || !/tcp|udp/.test(line)),
  );
}
