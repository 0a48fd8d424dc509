import { readText } from '../../../runtime/gate/proc.ts';
import type { Trouble } from '../../../runtime/readiness/find-lacks.ts';

/** ufw has no zones, and its rules belong to the administrator. One rule for the device shows that it was thought of. */
export function ufwTrouble({
  device,
  parent,
}: {
  readonly device: string;
  readonly parent: string;
}): Trouble | undefined {
  if (!/^ENABLED="?yes/m.test(readText('/etc/ufw/ufw.conf') ?? '')) return undefined;
  const rules = ['user', 'user6'].map((file) => readText(`/etc/ufw/${file}.rules`) ?? '').join('');
  if (!rules.includes(` -i ${parent} `) || rules.includes(` -i ${device} `)) return undefined;
  return {
    text: `ufw has rules for ${parent} and none for ${device}`,
    fix: `ufw show added | sed -nE 's/ in on ${parent}( |$)/ in on ${device} /p' | sh`,
  };
}
