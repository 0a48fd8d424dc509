import type { StatusReport } from '../../api/requests.ts';
import { FAILED_CHECK_LEVEL, FAILURE_FENCES_LEVEL } from '../../model/command.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../model/config.ts';
import { onFailOfMonitor, onFailOfOperation } from '../../model/on-fail.ts';
import { listText } from '../../model/reason-text.ts';
import { allPrimitives, primitivesOf } from '../../model/resources.ts';
import { commandFeatures, type UpgradeChange } from '../feature-commands.ts';
import type { Finding } from './finding.ts';

/** A setting that works as it is written needs no note for ever. */
const NAMED_MS = 30 * 86_400_000;

/** The settings whose meaning the last upgrade has changed, or the next rise of the feature level will change. */
export async function upgradeFindings(
  config: ClusterConfig,
  { upgrade, facts, wallMs }: Pick<StatusReport, 'upgrade' | 'facts' | 'wallMs'>,
): Promise<readonly Finding[]> {
  const { level = 1 } = facts;
  const from = upgrade !== undefined && wallMs - upgrade.atMs < NAMED_MS ? upgrade.from : level;
  const ofFeatures = await Promise.all(
    commandFeatures.map((it) => it.upgradeChanges?.(config) ?? []),
  );
  const ofResources = allPrimitives(config).flatMap((primitive) => [
    ...fenceChanges(config, primitive),
    ...checkChanges(config, primitive),
  ]);
  return [...ofResources, ...ofFeatures.flat()]
    .filter((change) => change.level > from)
    .map(({ level: since, isImmediate, text, fix }) => ({
      severity: 'note',
      topic: 'upgrade',
      node: undefined,
      text: since > level && !isImmediate ? `once the upgrade is finished, ${text}` : text,
      fix,
    }));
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
  return [{ level: FAILURE_FENCES_LEVEL, text, fix }];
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
    { level: FAILED_CHECK_LEVEL, text, fix: 'if that is not intended: holdfast config edit' },
  ];
}
