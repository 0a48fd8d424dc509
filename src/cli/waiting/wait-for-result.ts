import { awaitsPromotion, lacksPrimary } from '../../api/primary-problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { viewOf } from '../../api/view/cluster-view.ts';
import { partsOf } from '../../api/view/resource-view.ts';
import { withAssumed } from '../../api/view/seen-status.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { primitiveOf, resourceId } from '../../model/ids.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { listText } from '../../model/reason-text.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../model/resources/resources.ts';
import type { Failure } from '../../model/status.ts';
import { ChangeEffects, PROVEN_MS, type Shortfall } from '../changes/change-effects.ts';
import { commandFeatures } from '../feature-commands.ts';
import { failureText } from '../resources/failure-text.ts';
import { withCauses } from '../resources/missing-resources.ts';
import type { RelationBranch } from '../screen/relation-lines.ts';
import { UserError } from '../user-error.ts';
import { checkUpdates, UpdateWatch } from './update-watch.ts';
import { waitForAnswers } from './wait-for-answers.ts';
import { pendingError, poll } from './wait-until-settled.ts';

/** A change that was written. */
export interface Written {
  /** The cluster before it. */
  readonly before: StatusReport;
  /** The index of its entry in the log; 0: there is none. */
  readonly index: number;
  readonly changed: boolean;
  readonly waitMs: number;
  /** The resource that the command is to start. */
  readonly mustRun?: string | undefined;
  readonly isMove?: boolean | undefined;
  /** The change applies a whole file, so it also waits for services that an earlier command has only just switched on. */
  readonly isFile?: boolean | undefined;
  /** The names in that file, if it is only a part of the configuration. */
  readonly names?: readonly string[] | undefined;
}

/** More names than these are counted only. */
const NAMES_MAX = 5;
/** Time for a fence device, after the loss of a node. */
const PROOF_MS = 90_000;
/** Time for a resource that has just started to set its attribute: a little more than the usual interval of monitors. */
const ATTRIBUTE_MS = 15_000;

/**
 * Waits until the cluster has carried out a change. Rejects with `unsatisfied` and the reason if something that it
 * concerns does not run then, and with `timeout` if it takes longer.
 */
export async function waitForResult(
  client: ControlClient,
  written: Written,
): Promise<StatusReport> {
  const { before, waitMs, mustRun, isFile = false } = written;
  const effectsIn = (status: StatusReport) =>
    new ChangeEffects(withAssumed(before), withAssumed(status), mustRun);
  let { settled, endsAt } = await untilSettled(client, written, effectsIn);
  const provingEndsAt = written.isMove ? endsAt : 0;
  for (
    let last = before;
    performance.now() < provingEndsAt && hasNewServer(last, settled, mustRun);
  ) {
    last = settled;
    const provenMs = last.wallMs + PROVEN_MS;
    await poll(client, waitMs + PROVEN_MS, (now) => (now && now.wallMs >= provenMs) || undefined);
    ({ settled, endsAt } = await untilSettled(client, written, effectsIn));
  }
  for (const feature of commandFeatures) {
    const change = { before, status: settled, isFile: isFile && !written.names, endsAt, waitMs };
    if (await feature.waitBeforeResult?.(client, change))
      ({ settled, endsAt } = await untilSettled(client, written, effectsIn));
  }
  checkUpdates(
    withAssumed(before),
    withAssumed(settled),
    (resource) => isFile && (written.names?.includes(resource) ?? true),
  );
  const status = await afterDelays(client, settled, effectsIn, endsAt);
  const { shortfalls } = effectsIn(status);
  const [first] = shortfalls;
  if (first === undefined) {
    const change = { before, status, isFile, endsAt, waitMs };
    await waitForAnswers(client, change);
    for (const feature of commandFeatures) await feature.waitAfterChange?.(client, change);
    return status;
  }
  const { text, hint } = await explained(client, first);
  const isNamed = mustRun !== undefined && partsOf(status, mustRun).includes(first.resource);
  const head = written.changed && !isNamed ? 'the change was made, but ' : '';
  throw new UserError('unsatisfied', `${head}${text}${othersText(shortfalls)}`, hint);
}

/** Whether a server has been started that may still die of its configuration on that node. */
function hasNewServer(before: StatusReport, now: StatusReport, moved = ''): boolean {
  const known = new Set(viewOf(before).instances.map(({ assignment }) => assignment));
  const servers = chainTo(now.resources, resourceId(moved))
    .flatMap(primitivesOf)
    .flatMap(({ id, agent }) => (kindOf(agent).startsUnproven ? id : []));
  return viewOf(now).instances.some(
    ({ instance, assignment }) =>
      assignment !== undefined && !known.has(assignment) && servers.includes(primitiveOf(instance)),
  );
}

/** The time begins again with each copy of an update, because a large clone needs any time. `endsAt`: of `performance.now`. */
async function untilSettled(
  client: ControlClient,
  { index, waitMs }: Written,
  effectsIn: (status: StatusReport) => ChangeEffects,
): Promise<{ readonly settled: StatusReport; readonly endsAt: number }> {
  const watch = new UpdateWatch();
  const look = (now: StatusReport | undefined): StatusReport | 'progress' | undefined => {
    if (now === undefined || now.raft.appliedIndex < index) return undefined;
    if (watch.see(withAssumed(now))) return 'progress';
    return effectsIn(now).isSettled ? now : undefined;
  };
  try {
    for (;;) {
      const endsAt = performance.now() + waitMs;
      const settled = await poll(client, waitMs, look, (now) =>
        lateError(now, waitMs, now && effectsIn(now).failures.at(-1)),
      );
      if (settled !== 'progress') return { settled, endsAt };
    }
  } finally {
    watch.end();
  }
}

/**
 * A cluster that has settled may still wait for something that is no action. If that can end all shortfalls, this waits for
 * it until `endsAt` (of `performance.now`). Returns the last settled status.
 */
async function afterDelays(
  client: ControlClient,
  settled: StatusReport,
  effectsIn: (status: StatusReport) => ChangeEffects,
  endsAt: number,
): Promise<StatusReport> {
  if (effectsIn(settled).shortfalls.length === 0) return settled;
  const needs = await needsOf(client, settled);
  const waits = (status: StatusReport): boolean => {
    const { shortfalls } = effectsIn(status);
    // An agent may allow no promotion for a while, as databases do while they compare their data.
    const clones: readonly string[] = status.resources
      .filter((clone) => lacksPrimary(status, clone) && awaitsPromotion(status, clone))
      .map(({ id }) => id);
    const isSoon = status.wallMs - settled.wallMs < ATTRIBUTE_MS;
    const mayCome = isMembershipOpen(status) || (isSoon && dependsOnAttribute(status));
    const isAwaited = (item: Shortfall): boolean =>
      (item.kind === 'not-promoted' && (mayCome || clones.includes(item.resource))) ||
      (item.kind === 'not-running' &&
        item.failure === undefined &&
        (mayCome || needs(item.resource).some((name) => clones.includes(name))));
    return shortfalls.length > 0 && shortfalls.every(isAwaited);
  };
  let last = settled;
  if (!waits(last)) return last;
  return poll(client, Number.POSITIVE_INFINITY, (status) => {
    if (status !== undefined && effectsIn(status).isSettled) last = status;
    return waits(last) && performance.now() < endsAt ? undefined : last;
  });
}

/** A node was lost and is about to be proven down, or the asked node is about to join again. */
function isMembershipOpen({ facts, self, lease, wallMs, interim }: StatusReport): boolean {
  if (interim !== undefined) return false;
  return facts.members.some(({ node, presence, sinceMs }) =>
    node === self && presence !== 'left'
      ? lease.incarnation === 0
      : presence === 'lost' && wallMs - sinceMs < PROOF_MS,
  );
}

/** Whether a rule with a condition keeps a resource off a node: the first monitor of another one may change that. */
function dependsOnAttribute({ assignments }: StatusReport): boolean {
  return assignments
    .flatMap(({ node, reason }) => (node === undefined ? withCauses(reason) : []))
    .some((reason) => reason.rule === 'location' && reason.condition !== undefined);
}

/** For a primitive: everything that it and the rest of its group depend on, however indirectly. */
async function needsOf(
  client: ControlClient,
  status: StatusReport,
): Promise<(resource: string) => readonly string[]> {
  const { relationTree } = await import('../screen/relation-lines.ts');
  const { config } = await client.config();
  const namesIn = ({ resource: name, branches }: RelationBranch): readonly string[] => [
    name,
    ...branches.flatMap(namesIn),
  ];
  return (resource) => {
    const top = chainTo(status.resources, resourceId(resource)).at(-1)?.id ?? resource;
    return partsOf(status, top).flatMap((part) =>
      relationTree(config, resourceId(part), 'primaries').flatMap(namesIn),
    );
  };
}

async function explained(
  client: ControlClient,
  shortfall: Shortfall,
): Promise<{ readonly text: string; readonly hint: string }> {
  const { resource } = shortfall;
  const logs = `holdfast logs --resource=${resource}`;
  switch (shortfall.kind) {
    case 'not-promoted':
      return { text: shortfall.text, hint: `holdfast why ${resource}` };
    case 'copy-missing':
      return { text: failureText(shortfall.failure), hint: logs };
    case 'blocked':
      return { text: `${failureText(shortfall.failure)}; it may still be running`, hint: logs };
    case 'not-running': {
      const { failure } = shortfall;
      if (failure !== undefined) {
        return { text: `${resource} does not run: ${failureText(failure, 'it')}`, hint: logs };
      }
      const { explanation } = await client.ask('why', { resource });
      const text = explanation?.statement ?? `${resource} does not run`;
      return { text, hint: explanation?.command ?? `holdfast why ${resource}` };
    }
  }
}

function othersText(shortfalls: readonly Shortfall[]): string {
  const [, ...others] = new Set(shortfalls.map(({ resource }) => resource));
  if (others.length === 0) return '';
  const more = others.length > NAMES_MAX ? [`${others.length - NAMES_MAX} more`] : [];
  return `\nalso affected: ${listText([...others.slice(0, NAMES_MAX), ...more])}`;
}

/** A resource that fails again and again keeps the cluster busy: its failure is the reason of the timeout. */
function lateError(
  status: StatusReport | undefined,
  waitMs: number,
  failure: Failure | undefined,
): UserError {
  const error = pendingError(status, waitMs);
  if (failure === undefined) return error;
  const hint = `holdfast logs --resource=${primitiveOf(failure.instance)}`;
  return new UserError('timeout', `${error.message}\n${failureText(failure)}`, hint);
}
