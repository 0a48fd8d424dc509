import type { NewerValue } from '../../../model/config-file/feature-config.ts';
import { entriesOf, fieldOf } from '../../../model/config-file/fields.ts';
import type { Place } from '../../../model/config-file/findings.ts';
import { STICKY_ADDRESS_LEVEL } from '../../../model/levels.ts';
import { type FarmConfig, stickyPortOf } from '../model.ts';

export function stickyLevels(file: unknown): readonly NewerValue[] {
  return entriesOf(fieldOf(file, 'farms'))
    .filter(([, farm]) => fieldOf(farm, 'sticky') === 'address')
    .map(([name]) => ({ path: ['farms', name, 'sticky'], level: STICKY_ADDRESS_LEVEL }));
}

export function checkSticky(farm: FarmConfig, place: Place): void {
  const { mode, sticky, stickyMs, stickyPort } = farm;
  if (sticky !== undefined && mode === 'udp') {
    const needs = sticky === 'cookie' ? '`mode: http`' : '`mode: http` or `mode: tcp`';
    place.in('sticky').addKey(`needs ${needs}`, '`algorithm: hash` works for `mode: udp`');
  } else if (sticky === 'cookie' && mode === 'tcp') {
    place.in('sticky').addKey('needs `mode: http`', '`sticky: address` works for `mode: tcp`');
  }
  if (sticky === 'address') return;
  if (stickyMs !== undefined) place.in('sticky-for').addKey('needs `sticky: address`');
  if (stickyPort !== undefined) place.in('sticky-port').addKey('needs `sticky: address`');
}

/** Each farm has its own HAProxy, so two farms on one node cannot share the port of their tables. */
export function checkStickyPorts(farms: readonly FarmConfig[], root: Place): void {
  const sharing = farms.filter(({ sticky }) => sticky === 'address');
  for (const [i, farm] of sharing.entries()) {
    const port = stickyPortOf(farm);
    const other = sharing
      .slice(0, i)
      .find((it) => stickyPortOf(it) === port && it.on.some((node) => farm.on.includes(node)));
    if (other === undefined) continue;
    const free = Math.max(...sharing.map(stickyPortOf)) + 1;
    root
      .in('farms', farm.name, farm.stickyPort === undefined ? 'sticky' : 'sticky-port')
      .add(`the farm ${other.name} uses the port ${port} too`, `set \`sticky-port: ${free}\``);
  }
}
