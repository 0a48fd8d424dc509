import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import { isCopied } from '../../../model/quorum/survival.ts';
import { allPrimitives, primitivesOf } from '../../../model/resources/resources.ts';
import { isWarm, serversOf } from '../../../model/resources/warm-standby.ts';
import { quoted } from '../../../model/text/shell-words.ts';
import type { AdoptedHost } from './adopted-host.ts';
import type { FormerManager } from './former-manager.ts';
import type { Handover } from './handover.ts';
import { bootListOf } from './unit-scripts.ts';

/* The units that started at a boot. holdfast advises to disable those that it manages, and may stop them. */

export function managedUnits(config: ClusterConfig): readonly string[] {
  return unitsOf(allPrimitives(config));
}

function unitsOf(primitives: readonly PrimitiveConfig[]): readonly string[] {
  return primitives.flatMap(({ agent }) => fullUnitOf(agent) ?? []);
}

/** The units that run on every node, and that the former manager expects to run without it. */
function expectedUnits(manager: FormerManager, { resources }: ClusterConfig): readonly string[] {
  if (manager.startsServices) return [];
  return unitsOf(
    resources.flatMap((it) => (isWarm(it) ? serversOf(it) : isCopied(it) ? primitivesOf(it) : [])),
  );
}

/** Writes the list, unless an interrupted command has done so. */
export function noteBootScript(manager: FormerManager, config: ClusterConfig): string {
  const file = bootListOf(manager);
  const own = manager.units.map((unit) => `${unit}.service`);
  return `if [ ! -e ${file} ]; then
  {
    for unit in ${words([...own, ...managedUnits(config)])}; do
      [ "$(systemctl is-enabled -- "$unit" 2>/dev/null)" != enabled ] || printf '%s\\n' "$unit"
    done
    for unit in ${words(expectedUnits(manager, config))}; do
      ! systemctl is-active -q -- "$unit" || printf '%s\\n' "$unit"
    done
  } | sort -u >${file}.new
  sync ${file}.new
  mv ${file}.new ${file}
fi`;
}

/**
 * Enables the units of the list, and starts those that the former manager expects. A replaced host has no list, and takes that of
 * another one; an earlier release has written none. A unit that fails does not hold up the return.
 */
export async function restoreBoot(handover: Handover, config: ClusterConfig): Promise<void> {
  const { manager, managed } = handover;
  const expected = expectedUnits(manager, config);
  const usual = managed.find(({ bootUnits }) => bootUnits.length > 0)?.bootUnits ?? expected;
  const script = ({ node, bootUnits }: AdoptedHost): string => {
    const units = bootUnits.length > 0 ? bootUnits : usual;
    const each = (verb: string, test: string, some: readonly string[]): string =>
      `for unit in ${words(some)}; do
  systemctl ${test} -q -- "$unit" && continue
  systemctl ${verb} -q -- "$unit" >&2 && echo "${node}: systemctl ${verb} $unit" ||
    echo "${node}: warning: systemctl ${verb} $unit has failed"
done`;
    const started = units.filter((unit) => expected.includes(unit));
    return `${each('enable', 'is-enabled', units)}\n${each('start', 'is-active', started)}`;
  };
  const returning = managed.filter((host) => host.isPrepared || host.manager === 'off');
  const said = await handover.each(returning, script, startMs);
  for (const line of said.join('').split('\n').filter(Boolean)) handover.say(line);
}

const startMs = 150_000;

function words(units: readonly string[]): string {
  return units.map(quoted).join(' ');
}
