import { type Explanation, explained } from '../../explain/explain.ts';
import { isExclusive, primitiveOf, type ResourceId } from '../../model/ids.ts';
import { listText } from '../../model/reason-text.ts';
import { primitivesOf, resourceById } from '../../model/resources/resources.ts';
import { isWarm } from '../../model/resources/warm-standby.ts';
import { mayHaveOutlived } from '../../model/runs/run-record.ts';
import { works } from '../../model/status.ts';
import type { StatusReport } from '../requests.ts';
import { viewOf } from './cluster-view.ts';
import { type InstanceView, isWorking } from './instance-view.ts';
import { ownPause } from './own-pause.ts';
import { partsOf, type ResourceState, type ResourceView, resourceView } from './resource-view.ts';
import { isRunAlone } from './run-alone.ts';
import { isOutdated } from './seen-status.ts';

type State = Explanation['state'];

/** The state of `why` for each state of `status`. */
const states: Readonly<Record<ResourceState, State>> = {
  running: 'running',
  starting: 'changing',
  stopping: 'changing',
  stopped: 'stopped',
  failed: 'waiting',
  blocked: 'waiting',
  unknown: 'unknown',
};

/** The plan gives the reasons, and the view gives the state, so `why` agrees with `status`. */
export function seenExplanation(
  status: StatusReport,
  resource: ResourceId,
  planned: Explanation,
): Explanation {
  const view = resourceView(status, resource);
  const config = resourceById(status, resource);
  if (view === undefined || config === undefined) return planned;
  const parts = primitivesOf(config).map(({ id }) => id);
  const instances = parts.flatMap((id) => viewOf(status).of(id));
  const found = outdatedPlan(
    { status, resource, parts, instances, isWarm: isWarm(config) },
    planned,
  );
  const worded = found ?? (planned.state === 'stopped' ? doubted(status, view, planned) : planned);
  const state = agreed(worded.state, states[view.state]);
  if (state === worded.state) return worded;
  return { ...worded, state, causes: state === 'running' && found ? [] : worded.causes };
}

/** `changing` and `waiting` are about the plan, and do not say whether it runs. The same is true of a view with these states. */
function agreed(planned: State, seen: State): State {
  const isAboutPlan = (state: State): boolean => state === 'changing' || state === 'waiting';
  return isAboutPlan(planned) || (isAboutPlan(seen) && planned !== 'unknown') ? planned : seen;
}

interface Asked {
  readonly status: StatusReport;
  readonly resource: ResourceId;
  readonly parts: readonly ResourceId[];
  readonly instances: readonly InstanceView[];
  readonly isWarm: boolean;
}

/** What to say in place of a plan that was made from old facts. Undefined: its facts are current. */
function outdatedPlan(asked: Asked, planned: Explanation): Explanation | undefined {
  const { status, resource, parts, instances } = asked;
  const { self } = status;
  const own = instances.filter((it) => it.node === self && isWorking(it));
  // A copy keeps its role in the log until the other copies are notified of its stop.
  const isStopping = own.some(({ state }) => state === 'stopping');
  const isHere =
    !isStopping && parts.every((id) => own.some(({ instance }) => primitiveOf(instance) === id));
  const say = (state: State, text: string, command?: string): Explanation => ({
    ...explained(state, planned.reason, text, command),
    causes: state === 'running' ? [] : planned.causes,
  });
  if (isRunAlone(status, resource)) {
    const alone = `${self} continues alone without ${listText(status.raft.voters)}`;
    if (isHere)
      return say('running', `${alone} and ${resource} may overlap, so ${resource} runs on ${self}`);
    const assumed = say(planned.state, `${alone}: ${planned.statement}`, planned.command);
    const view = planned.state === 'stopped' ? resourceView(status, resource) : undefined;
    return view === undefined ? assumed : doubted(status, view, assumed);
  }
  const isUnprobed = instances.some((it) => it.node === self && it.state === 'unknown');
  const absent = isUnprobed
    ? `it has not been probed on ${self}`
    : `it does not run on ${self}${pauseText(status, parts)}`;
  const here = own.length > 0 ? `a part of it runs on ${self}` : absent;
  const fact = isStopping ? `it is being stopped on ${self}` : isHere ? `it runs on ${self}` : here;
  if (!status.raft.quorate || isOutdated(status)) {
    const text = status.raft.quorate
      ? `${self} has no current decision about ${resource}`
      : planned.statement;
    return say('unknown', `${text}; ${fact}`, 'holdfast quorum status');
  }
  const logged = status.facts.instances.filter(
    (it) => it.node === self && parts.includes(primitiveOf(it.instance)) && works(it),
  );
  // A plan does not count what a node that is no member runs outside the lease.
  const isOverlooked = planned.state === 'stopped' && isHere && own.every(({ outside }) => outside);
  if (isOverlooked || logged.length !== own.length) {
    const text = `the log of the cluster does not show the present state of ${resource} yet; ${fact}`;
    return say('unknown', text, 'holdfast status');
  }
  const silent = silentNodes(asked);
  if (silent.length === 0) return undefined;
  const text = `${resource} last ran on ${listText(silent)}, and ${self} has no current reports from there; ${fact}`;
  return say('unknown', text, 'holdfast status');
}

/** The members on which the plan counts it as running, although they have not reported lately. A warm standby is where its addresses are. */
function silentNodes({ status, instances, isWarm }: Asked): readonly string[] {
  const isSilent = (it: InstanceView): boolean =>
    it.last === 'working' &&
    !isWorking(it) &&
    !it.isGivenUp &&
    (!isWarm || isExclusive(it.instance));
  return status.facts.members
    .filter(({ presence }) => presence === 'joined')
    .map(({ node }) => node)
    .filter((node) => instances.some((it) => it.node === node && isSilent(it)));
}

/** The cluster does not run it, but a node may. */
function doubted(status: StatusReport, view: ResourceView, planned: Explanation): Explanation {
  const doubts = Object.entries(view.unknownOn ?? {});
  if (doubts.length === 0) return planned;
  const parts = partsOf(status, view.name);
  const returned = status.facts.runs?.find(
    (run) => mayHaveOutlived(run) && parts.includes(primitiveOf(run.instance)),
  );
  if (returned !== undefined) {
    const text = `${returned.instance} last ran on ${returned.node} outside the lease, and has not been probed since that node returned`;
    return { ...planned, ...explained('unknown', planned.reason, text, 'holdfast status') };
  }
  const nodes = listText(doubts.map(([node]) => node));
  const doubt = doubts.every(([, cause]) => cause === 'not-probed')
    ? `it has not been probed on ${nodes}`
    : `${nodes} may be running it without contact with the cluster`;
  return { ...planned, statement: `${planned.statement}; but ${doubt}` };
}

function pauseText(status: StatusReport, parts: readonly ResourceId[]): string {
  const { frozen, removed } = ownPause(status);
  if (parts.some((id) => frozen.includes(id))) return ', where it is paused';
  if (!parts.some((id) => removed.includes(id))) return '';
  return `, where ${parts.length === 1 ? 'it' : 'its address'} was removed at the end of the lease`;
}
