import { type Explanation, explained } from '../../explain/explain.ts';
import { mayOverlap } from '../../model/fencing/takeover-needs.ts';
import { isExclusive, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { listText } from '../../model/reason-text.ts';
import { settingsOf } from '../../model/resources/resource-settings.ts';
import { primitivesOf, resourceById } from '../../model/resources/resources.ts';
import { isWarm } from '../../model/resources/warm-standby.ts';
import { mayHaveOutlived } from '../../model/runs/run-record.ts';
import { type InstanceStatus, works } from '../../model/status.ts';
import type { StatusReport } from '../requests.ts';
import { ownPause } from './own-pause.ts';
import { isOutdated, seenStatus, sightsOf, unseenPlaces } from './seen-status.ts';

/** Whether the asked node continues alone, and decides about this resource by itself. */
export function isRunAlone(status: StatusReport, resource: ResourceId): boolean {
  const config = resourceById(status, resource);
  if (status.interim === undefined || config === undefined) return false;
  if (status.pair !== undefined) return true;
  if (config.kind === 'clone') return false;
  return primitivesOf(config).every(({ id }) =>
    mayOverlap(settingsOf(status, id), status.facts.level),
  );
}

/** The explanation of a plan, corrected by what the asked node knows of itself, and does not know of others. */
export function seenExplanation(
  status: StatusReport,
  resource: ResourceId,
  planned: Explanation,
): Explanation {
  const { self } = status;
  const config = resourceById(status, resource);
  if (config === undefined) return planned;
  const parts = primitivesOf(config).map(({ id }) => id);
  const isPart = ({ instance }: InstanceStatus): boolean => parts.includes(primitiveOf(instance));
  const { instances, orders } = seenStatus(status).facts;
  const own = instances.filter((item) => item.node === self && isPart(item) && works(item));
  // A copy keeps its role in the log until the other copies are notified of its stop.
  const isStopping = own.some(({ instance }) =>
    orders.some(
      (item) => item.node === self && item.instance === instance && item.action === 'stop',
    ),
  );
  const isHere =
    !isStopping && parts.every((id) => own.some(({ instance }) => primitiveOf(instance) === id));
  const say = (state: Explanation['state'], text: string, command?: string): Explanation => ({
    ...explained(state, planned.reason, text, command),
    causes: state === 'running' ? [] : planned.causes,
  });
  if (isRunAlone(status, resource)) {
    const alone = `${self} continues alone without ${listText(status.raft.voters)}`;
    if (isHere)
      return say('running', `${alone} and ${resource} may overlap, so ${resource} runs on ${self}`);
    const assumed = say(planned.state, `${alone}: ${planned.statement}`, planned.command);
    return planned.state === 'stopped' ? doubted(status, parts, assumed) : assumed;
  }
  const absent = `it does not run on ${self}${pauseText(status, parts)}`;
  const here = own.length > 0 ? `a part of it runs on ${self}` : absent;
  const fact = isStopping ? `it is being stopped on ${self}` : isHere ? `it runs on ${self}` : here;
  // A warm standby is where its addresses are.
  const isPlace = ({ instance }: InstanceStatus): boolean =>
    !isWarm(config) || isExclusive(instance);
  const isOnlyHere = isHere && own.filter(isPlace).every(({ instance }) => isExclusive(instance));
  if (!status.raft.quorate || isOutdated(status)) {
    const text = status.raft.quorate
      ? `${self} has no current decision about ${resource}`
      : planned.statement;
    return say(isOnlyHere ? 'running' : 'unknown', `${text}; ${fact}`, 'holdfast quorum status');
  }
  const logged = status.facts.instances.filter((item) => isPart(item) && works(item));
  // A plan does not count what a node that is no member runs outside the lease.
  const isOverlooked = planned.state === 'stopped' && isHere && own.every(({ outside }) => outside);
  if (isOverlooked || logged.filter(({ node }) => node === self).length !== own.length) {
    const text = `the log of the cluster does not show the present state of ${resource} yet; ${fact}`;
    return say(isOnlyHere ? 'running' : 'unknown', text, 'holdfast status');
  }
  const sights = sightsOf(status);
  const silent = status.facts.members
    .filter(({ node, presence }) => presence === 'joined' && sights.get(node) === 'unknown')
    .map(({ node }) => node)
    .filter((node) =>
      logged.some((item) => item.node === node && isPlace(item) && !item.isGivenUp),
    );
  if (silent.length === 0)
    return planned.state === 'stopped' ? doubted(status, parts, planned) : planned;
  const text = `${resource} last ran on ${listText(silent)}, and ${self} has no current reports from there; ${fact}`;
  return say('unknown', text, 'holdfast status');
}

/** The cluster does not run it, but a node that is cut off may. */
function doubted(
  status: StatusReport,
  parts: readonly ResourceId[],
  planned: Explanation,
): Explanation {
  // A node that is alone plans without the other one, also while that is heard again.
  const ignored =
    status.interim === undefined
      ? []
      : status.facts.instances.filter(
          (item) =>
            item.node !== status.self && parts.includes(primitiveOf(item.instance)) && works(item),
        );
  const unseen = parts.flatMap((id) => unseenPlaces(status, id));
  const nodes = [...new Set([...unseen, ...ignored.map(({ node }) => node)])];
  const unprobed = status.facts.runs?.find(
    (run) => mayHaveOutlived(run) && parts.includes(primitiveOf(run.instance)),
  );
  if (unprobed !== undefined) {
    const text = `${unprobed.instance} last ran on ${unprobed.node} outside the lease, and has not been probed since that node returned`;
    return { ...planned, ...explained('unknown', planned.reason, text, 'holdfast status') };
  }
  if (nodes.length === 0) return planned;
  const statement = `${planned.statement}; but ${listText(nodes)} may be running it without contact with the cluster`;
  return { ...planned, state: 'unknown', statement };
}

function pauseText(status: StatusReport, parts: readonly ResourceId[]): string {
  const { frozen, removed } = ownPause(status);
  if (parts.some((id) => frozen.includes(id))) return ', where it is paused';
  if (!parts.some((id) => removed.includes(id))) return '';
  return `, where ${parts.length === 1 ? 'it' : 'its address'} was removed at the end of the lease`;
}
