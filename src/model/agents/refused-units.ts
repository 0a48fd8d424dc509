/** The units that no resource may be. packaging/holdfast-generator has the same rules. */

import { shown } from '../config-file/shown.ts';
import { unitName } from './unit-name.ts';

export interface UnitRefusal {
  readonly message: string;
  readonly hint: string;
}

/** systemd allows 255 characters, and each name is also the instance in `ask-holdfast@NAME.service`. */
const NAME_MAX = 255 - 'ask-holdfast@.service'.length;

const named = (type: string, names: string): readonly string[] =>
  names.split(' ').map((name) => `${name}.${type}`);

/** holdfast's own units, and those without which a node cannot boot, reach systemd or join its cluster. */
export const vitalUnits: readonly string[] = [
  ...named('service', 'holdfast holdfast-arbiter holdfast-witness'),
  ...['service', 'path'].flatMap((type) => named(type, 'holdfast-coordination holdfast-discovery')),
  ...named('scope', 'holdfast-containers init'),
  ...named('service', 'dbus dbus-broker messagebus systemd-journald systemd-udevd'),
  ...named('socket', 'dbus systemd-journald'),
  ...named('service', 'NetworkManager network networking systemd-networkd wicked'),
  ...named('target', 'before-holdfast resource-agents-deps basic sysinit local-fs sockets paths'),
  ...named('target', 'default graphical multi-user network network-online'),
  ...named('mount', 'run usr var var-lib var-lib-holdfast'),
  'system.slice',
];

export function isVitalUnit(fullName: string): boolean {
  return vitalUnits.includes(fullName) || fullName.startsWith('ask-holdfast@');
}

/** Why a name does not stand for exactly one unit (systemd.unit(5)); undefined: it does. */
export function badUnitName(unit: string): UnitRefusal | undefined {
  const name = unitName(unit);
  const stem = name.slice(0, name.lastIndexOf('.'));
  const [prefix = '', ...instance] = stem.split('@');
  const refusal = (why: string, hint: string): UnitRefusal => ({
    message: `'${shown(unit)}' ${why}`,
    hint,
  });
  const invalid = 'is not a valid name of a systemd unit';
  if (prefix === '' || /[^\w:.\\@-]/.test(stem))
    return refusal(
      invalid,
      'name one unit, such as systemd:nginx; a name has only letters, digits and . _ - @ \\',
    );
  if (name.length > NAME_MAX)
    return refusal(invalid, `use at most ${NAME_MAX} characters, including the suffix`);
  if (instance.length === 1 && instance[0] === '')
    return refusal(
      'is a template, which systemd cannot start',
      `name an instance: systemd:${name.replace('@', '@NAME')}`,
    );
  if (prefix.endsWith('-'))
    return refusal(
      `cannot be a resource, because systemd applies its drop-ins to all units that begin with '${shown(prefix)}'`,
      'use a name that does not end with a dash',
    );
  return undefined;
}

/** Why the cluster must not decide where a unit runs; undefined: it may. */
export function unitRefusal(unit: string): UnitRefusal | undefined {
  const name = unitName(unit);
  const refusal = badUnitName(unit);
  if (refusal !== undefined || !isVitalUnit(name)) return refusal;
  return {
    message: `${name} cannot be a resource, because holdfast itself needs it on every node`,
    hint: 'leave this unit to systemd',
  };
}

/**
 * The same for a resource that a stored configuration has already. A clone of a vital unit needs no lease and holds nothing back, so
 * it keeps working.
 */
export function storedUnitRefusal(unit: string, needsLease: boolean): UnitRefusal | undefined {
  return needsLease ? unitRefusal(unit) : badUnitName(unit);
}
