import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../../api/requests.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { healthChecks } from '../../../model/health/health-checks.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import { endedServices, servicesIn } from '../../../model/resources/services-in.ts';
import { works } from '../../../model/status.ts';
import { spanText } from '../../../model/text/duration.ts';
import { plannedEnds } from './finish-faults.ts';
import type { Handover } from './handover.ts';
import { answerMs, type NodeView } from './with-handover.ts';

const lookMs = 1_000;
/** From the last bad result of a check to the order that follows. */
const reactionMs = 2_000;
const watchMaxMs = 300_000;
/** For actions and failing checks at the end of the time. */
const settleMs = 120_000;

/** The time in which each monitor has run once, and each check often enough to fail. */
export function checkSpanMs(config: ClusterConfig): number {
  const monitors = allPrimitives(config).flatMap(({ agent, parameters, operations }) => {
    const { onlyChecks } = kindOf(agent);
    return operations.monitors
      .filter(({ off, role }) => off !== true && role !== 'stopped')
      .map(({ intervalMs, timeoutMs }) =>
        onlyChecks ? Number(parameters.fall ?? 3) * (intervalMs + timeoutMs) : intervalMs,
      );
  });
  const health = healthChecks(config).map((it) => it.fall * (it.everyMs + it.timeoutMs));
  return Math.max(0, ...monitors, ...health) + reactionMs;
}

/** Watches the services that were taken over. Returns those that fail or stop without the former manager. */
export async function brokenServices(
  handover: Handover,
  before: NodeView,
): Promise<readonly ResourceId[]> {
  const spanMs = checkSpanMs(before.config);
  const extent = spanMs > watchMaxMs ? 'and some checks take longer' : 'until each check has run';
  handover.say(`watching the services for ${spanText(Math.min(spanMs, watchMaxMs))}, ${extent}`);
  const end = performance.now() + Math.min(spanMs, watchMaxMs);
  for (let wasMissing = false; ; await pause(lookMs)) {
    const { status } = await handover.holdfast<Pick<NodeView, 'status'>>(
      'status',
      answerMs,
      'read',
    );
    if (!isWhole(status)) {
      handover.say('a node has failed, which holdfast handles: holdfast status');
      return [];
    }
    const { failed, missing } = damageIn(status, before);
    if (failed.length > 0) return failed;
    const isCalm = !isBusy(status);
    // A plan follows its cause after a moment.
    if (isCalm && wasMissing && missing.length > 0) return missing;
    wasMissing = isCalm && missing.length > 0;
    const isGood = isCalm && missing.length === 0 && !hasFailingCheck(status);
    if (performance.now() > end + (isGood ? 0 : settleMs)) return missing;
  }
}

function damageIn(
  { facts }: StatusReport,
  before: NodeView,
): { readonly failed: readonly ResourceId[]; readonly missing: readonly ResourceId[] } {
  const { config, adoption, status } = before;
  const services = servicesIn(config, adoption.found);
  const planned = plannedEnds(before);
  const failed = [...services.keys()].filter((id) =>
    facts.failures.some(
      ({ instance, node, atMs }) =>
        !status.facts.failures.some((old) => old.atMs === atMs) &&
        primitiveOf(instance) === id &&
        adoption.found.some((it) => it.instance === instance && it.node === node),
    ),
  );
  const ended = endedServices(services, servicesIn(config, facts.instances.filter(works)));
  return { failed, missing: ended.filter((id) => !planned.includes(id)) };
}

function isWhole({ raft, facts }: StatusReport): boolean {
  return raft.quorate && facts.members.every(({ presence }) => presence === 'joined');
}

function isBusy({ actions, facts }: StatusReport): boolean {
  return facts.orders.length > 0 || actions.some(({ blockedBy }) => !blockedBy);
}

/** The verdict about a server may wait for `start-period` or `patience`. */
function hasFailingCheck({ facts: { health = [] } }: StatusReport): boolean {
  return health.some(({ sightings }) =>
    sightings.some(({ result, vantage }) => vantage !== 'others' && result !== 'passed'),
  );
}
