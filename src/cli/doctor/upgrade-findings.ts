import type { StatusReport } from '../../api/requests.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../model/config.ts';
import type { ClusterEvent } from '../../model/event.ts';
import { listText } from '../../model/reason-text.ts';
import { onFailOfMonitor, onFailOfOperation } from '../../model/resources/on-fail.ts';
import { allPrimitives, primitivesOf } from '../../model/resources/resources.ts';
import { commandFeatures, type UpgradeChange } from '../feature-commands.ts';
import { plainText, rowsBetween } from '../levels/changes-between.ts';
import { concernedIn } from '../levels/concerns.ts';
import type { Finding } from './finding.ts';

/** A setting that works as it is written needs no note for ever. */
const NAMED_MS = 30 * 86_400_000;
/** Number of names in one finding. */
const NAMES_MAX = 5;

/** The changes of recent upgrades, and of the next rise of the feature level, that concern this cluster. */
export async function upgradeFindings(
  config: ClusterConfig,
  { upgrade, facts, wallMs }: Pick<StatusReport, 'upgrade' | 'facts' | 'wallMs'>,
  events: readonly Pick<ClusterEvent, 'atMs' | 'what'>[] = [],
): Promise<readonly Finding[]> {
  const { level = 1, members } = facts;
  // The status knows only an upgrade from below level 13.
  const rises = events.flatMap(({ what, atMs }) =>
    what.kind === 'level-raised' ? { from: what.from ?? level, atMs } : [],
  );
  const recent = rises.concat(upgrade ?? []).filter(({ atMs }) => wallMs - atMs < NAMED_MS);
  const from = Math.min(level, ...recent.map((rise) => rise.from));
  const to = Math.max(level, ...members.map((member) => member.level ?? 1));
  const ofFeatures = await Promise.all(
    commandFeatures.map((it) => it.upgradeChanges?.(config) ?? []),
  );
  const ofResources = allPrimitives(config).flatMap((primitive) => [
    ...fenceChanges(config, primitive),
    ...checkChanges(config, primitive),
  ]);
  const details = [...ofResources, ...ofFeatures.flat()];
  const concerned = new Map(Object.entries(concernedIn(config, facts)));
  return rowsBetween(from, to).flatMap(({ level: since, change, remedy, concerns = '' }) => {
    const names = [...new Set(concerned.get(concerns))];
    if (names.length > 0)
      return [
        note(`${plainText(change)}. This may concern ${namesText(names)}`, plainText(remedy)),
      ];
    return details
      .filter((detail) => detail.concerns === concerns)
      .map(({ isImmediate, text, fix }) =>
        note(since > level && !isImmediate ? `once the upgrade is finished, ${text}` : text, fix),
      );
  });
}

function note(text: string, fix: string): Finding {
  return { severity: 'note', topic: 'upgrade', node: undefined, text, fix };
}

function namesText(names: readonly string[]): string {
  const more = names.length - NAMES_MAX;
  return listText(more > 0 ? [...names.slice(0, NAMES_MAX), `${more} more`] : names);
}

/** `on-fail: fence` had an effect only after a failed stop. */
function fenceChanges(config: ClusterConfig, primitive: PrimitiveConfig): readonly UpgradeChange[] {
  const { id, operations } = primitive;
  const { monitors, onFail } = operations;
  const isPromotable = config.resources.some(
    (it) =>
      it.kind === 'clone' && it.promotable !== undefined && primitivesOf(it).includes(primitive),
  );
  const once = (['start', 'promote', 'demote', 'migrate'] as const)
    .filter(
      (word) =>
        onFail?.[word] !== undefined || word === 'start' || (word !== 'migrate' && isPromotable),
    )
    .filter((word) => onFailOfOperation(config, primitive, word) === 'fence');
  const byMonitor = monitors.some((it) => onFailOfMonitor(config, primitive, it) === 'fence');
  const words = [...(byMonitor ? ['monitor'] : []), ...once];
  if (words.length === 0) return [];
  const death = byMonitor ? ', also if its process dies' : '';
  const device = config.fencing === undefined ? ', as soon as there is a fence device' : '';
  const text = `${id} has "on-fail: fence" for ${listText(words)}: a failure gets its node fenced${death}${device}. Before, only the resource restarted`;
  const settings = words.map((word) => `${word}.on-fail=restart`).join(' ');
  const fix =
    byMonitor && monitors.length > 1
      ? 'if that is not intended: holdfast config edit'
      : `if that is not intended: holdfast resource set ${id} ${settings}`;
  return [{ concerns: 'on-fail-fence', text, fix }];
}

/** `on-fail` of the first monitor applied to all monitors, and to probes. */
function checkChanges(config: ClusterConfig, primitive: PrimitiveConfig): readonly UpgradeChange[] {
  const { id, operations } = primitive;
  const [first = 'restart', ...later] = operations.monitors.map(
    (monitor) => onFailOfMonitor(config, primitive, monitor) ?? 'restart',
  );
  const ofProbe = operations.onFail?.probe;
  if ([...later, ofProbe ?? first].every((reaction) => reaction === first)) return [];
  const text = `each monitor of ${id}, and its probe, follows its own "on-fail". Before, "${first}" of the first monitor applied to all`;
  return [
    { concerns: 'on-fail-monitors', text, fix: 'if that is not intended: holdfast config edit' },
  ];
}
