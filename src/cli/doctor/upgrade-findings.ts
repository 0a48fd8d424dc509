import type { StatusReport } from '../../api/requests.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../model/config.ts';
import type { ClusterEvent } from '../../model/event.ts';
import { listText } from '../../model/reason-text.ts';
import { onFailOfMonitor, onFailOfOperation } from '../../model/resources/on-fail.ts';
import { allPrimitives, primitivesOf } from '../../model/resources/resources.ts';
import type { History } from '../apply/setting-origins.ts';
import { commandFeatures, type UpgradeChange } from '../feature-commands.ts';
import { plainText, rowsBetween } from '../levels/changes-between.ts';
import { concernedIn } from '../levels/concerns.ts';
import { mayAsk } from '../own-role.ts';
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
  history?: History,
): Promise<readonly Finding[]> {
  const { level = 1, members } = facts;
  // The status knows only an upgrade from below level 13.
  const rises = events.flatMap(({ what, atMs }) =>
    what.kind === 'level-raised' ? { from: what.from ?? level, atMs } : [],
  );
  const recent = rises.concat(upgrade ?? []).filter(({ atMs }) => wallMs - atMs < NAMED_MS);
  const from = Math.min(level, ...recent.map((rise) => rise.from));
  const to = Math.max(level, ...members.map((member) => member.level ?? 1));
  const present = await concernsOf(config, facts);
  const lastMs = Math.max(...recent.map(({ atMs }) => atMs));
  const upgraded = history && recent.length > 0 ? await configAt(history, lastMs) : undefined;
  const before = upgraded ? await concernsOf(upgraded, facts) : present;
  return rowsBetween(from, to).flatMap(({ level: since, change, remedy, concerns = '' }) => {
    // What was added after the upgrade has never had the previous behaviour.
    const known = since > level ? present : before;
    const old = new Set(known.names.get(concerns));
    const names = [...new Set(present.names.get(concerns))].filter((name) => old.has(name));
    if (names.length > 0)
      return [
        note(`${plainText(change)}. This may concern ${namesText(names)}`, plainText(remedy)),
      ];
    return present.details
      .filter((detail) => detail.concerns === concerns)
      .filter(({ subject }) =>
        known.details.some((it) => it.concerns === concerns && it.subject === subject),
      )
      .map(({ isImmediate, text, fix }) =>
        note(since > level && !isImmediate ? `once the upgrade is finished, ${text}` : text, fix),
      );
  });
}

interface Concerns {
  readonly names: ReadonlyMap<string, readonly string[]>;
  readonly details: readonly UpgradeChange[];
}

async function concernsOf(config: ClusterConfig, facts: StatusReport['facts']): Promise<Concerns> {
  const ofFeatures = await Promise.all(
    commandFeatures.map((it) => it.upgradeChanges?.(config) ?? []),
  );
  const ofResources = allPrimitives(config).flatMap((primitive) => [
    ...fenceChanges(config, primitive),
    ...checkChanges(config, primitive),
  ]);
  const names = new Map(Object.entries(concernedIn(config, facts)));
  return { names, details: [...ofResources, ...ofFeatures.flat()] };
}

/** Undefined: the cluster no longer has the text of that time, or the user may not read it. */
async function configAt(history: History, atMs: number): Promise<ClusterConfig | undefined> {
  if (!mayAsk('GET', '/v1/config/revisions/1')) return undefined;
  const revision = (await history.revisions()).findLast((it) => it.atMs <= atMs);
  if (!revision?.hasText) return undefined;
  const { readConfig } = await import('../../model/config-file/read-config.ts');
  const read = readConfig((await history.revision(revision.version)).text);
  return read.kind === 'invalid' ? undefined : read.config;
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
  return [{ concerns: 'on-fail-fence', subject: id, text, fix }];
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
    {
      concerns: 'on-fail-monitors',
      subject: id,
      text,
      fix: 'if that is not intended: holdfast config edit',
    },
  ];
}
