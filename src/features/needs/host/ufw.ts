import type { NeededPort } from '../../../model/readiness/host-needs.ts';
import { readText } from '../../../runtime/gate/proc.ts';
import type { Trouble } from '../../../runtime/readiness/find-lacks.ts';
import { isInRange } from './port-range.ts';

/** ufw has no zones, and its rules belong to the administrator. One rule for the device in a chain shows that it was thought of. */
export function ufwTrouble({
  device,
  parent,
}: {
  readonly device: string;
  readonly parent: string;
}): Trouble | undefined {
  const rules = rulesIn(['user']) ?? [];
  const has = (chain: string, name: string): boolean =>
    rules.some((rule) => rule.includes(`-user-${chain} `) && rule.includes(` -i ${name} `));
  const chain = ['input', 'forward'].find((it) => has(it, parent) && !has(it, device));
  if (chain === undefined) return undefined;
  return {
    text: `ufw has ${chain === 'input' ? 'rules' : 'route rules'} for ${parent} and none for ${device}`,
    fix: `ufw show added | sed -nE 's/ in on ${parent}( |$)/ in on ${device} /p' | sh`,
  };
}

export function ufwClosedPort(need: NeededPort): Trouble | undefined {
  const rules = rulesIn(['before', 'user', 'after']);
  if (rules === undefined || rules.some((rule) => mayOpen(rule, need))) return undefined;
  if (/^DEFAULT_INPUT_POLICY="?ACCEPT/m.test(readText('/etc/default/ufw') ?? '')) return undefined;
  const port = `${need.port}/${need.protocol}`;
  return { text: `ufw does not open ${port}`, fix: `ufw allow ${port}` };
}

/** Whether a line of iptables-restore(8) can let a new connection from another host reach the port. */
export function mayOpen(rule: string, { protocol, port }: NeededPort): boolean {
  if (!/^-A \S+-input .*-j \S*accept\b/i.test(rule) || / -i lo |RELATED,ESTABLISHED/.test(rule))
    return false;
  const [, named = 'all'] = / -p (\S+)/.exec(rule) ?? [];
  const [, ranges = '0:65535'] = / --dports? (\S+)/.exec(rule) ?? [];
  return [protocol, 'all'].includes(named) && ranges.split(',').some((it) => isInRange(port, it));
}

/** The lines of these files for both versions of IP. Undefined: ufw is off. */
function rulesIn(files: readonly string[]): readonly string[] | undefined {
  if (!/^ENABLED="?yes/m.test(readText('/etc/ufw/ufw.conf') ?? '')) return undefined;
  const paths = files.flatMap((file) => [`/etc/ufw/${file}.rules`, `/etc/ufw/${file}6.rules`]);
  return paths.flatMap((path) => readText(path)?.split('\n') ?? []);
}
