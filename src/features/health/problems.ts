import { unpluggedAddresses } from '../../api/connection-problems.ts';
import type { FeatureStatus } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { viewOf } from '../../api/view/cluster-view.ts';
import { isWorking, wasThere } from '../../api/view/instance-view.ts';
import { isOutdated } from '../../api/view/seen-status.ts';
import {
  type HealthStatus,
  type Incident,
  isFailing,
  type Sighting,
} from '../../model/health/health-status.ts';
import { subjectText, verdictText } from '../../model/health/health-text.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import type { SectionMetric } from '../../model/section-metric.ts';

export interface CheckReport
  extends Pick<
    HealthStatus,
    | 'resource'
    | 'server'
    | 'passed'
    | 'sightings'
    | 'incidents'
    | 'outages'
    | 'downMs'
    | 'lastDownMs'
  > {
  /** What is asked, for people. */
  readonly target: string;
  /** The node on which clients find the service; undefined: none at present, or any of `copies`. */
  readonly node?: NodeId | undefined;
  /** The nodes of a clone without a floating address. */
  readonly copies?: readonly NodeId[] | undefined;
  /** The node with the floating address cannot report what it gets. */
  readonly isBehind?: true | undefined;
  /** The nodes that may take the service, and on which clients would not reach it. */
  readonly closed?: readonly ClosedNode[] | undefined;
  /** With `closed`: a further node may take it. */
  readonly hasOpenNode?: boolean | undefined;
}

export interface ClosedNode {
  readonly node: NodeId;
  readonly text: string;
  /** Its standby fails the checks of another node now. Otherwise the service has left it, and no check can show a repair. */
  readonly isAsked: boolean;
}

declare module '../../api/requests.ts' {
  interface StatusReport {
    readonly checks?: readonly CheckReport[] | undefined;
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly health: HealthProblemCode;
  }
}

type HealthProblemCode =
  | 'service-unanswered'
  | 'service-braked'
  | 'copy-unanswered'
  | 'standby-closed'
  | 'check-doubtful';

export const featureStatus: FeatureStatus<HealthProblemCode> = {
  problems(status) {
    if (hasOldReports(status)) return [];
    return (status.checks ?? []).flatMap((check) => problemsOf(ofPresentRuns(check, status)));
  },
  metrics: (status) => (status.checks ?? []).flatMap((check) => metricsOf(check, status)),
  meanings: {
    'service-unanswered': 'a service runs, and does not answer its check (`health`).',
    'service-braked':
      'a service answers again, and the cluster does not repeat the repairs that did not help.',
    'copy-unanswered': 'a warm standby or a copy of a clone does not answer its check.',
    'standby-closed':
      'a node may take a service, but other nodes get no answer from its port there, or got none when the service left it.',
    'check-doubtful': 'a node cannot check a service, or gets no answer while another node does.',
  },
};

/** Without a quorum the results of the checks are old, unless the asked node continues alone. */
function hasOldReports(status: StatusReport): boolean {
  return isOutdated(status) && status.interim === undefined;
}

/** Without the outages of a server that a person has stopped, or started again, while the cluster only watched. */
function ofPresentRuns(check: CheckReport, status: StatusReport): CheckReport {
  const copies = viewOf(status).of(check.server);
  const isOver = ({ isDown, hold, node, sinceMs }: Incident): boolean =>
    isDown &&
    hold === 'unmanaged' &&
    !copies.some((it) => it.node === node && wasThere(it) && it.sinceMs <= sinceMs);
  return { ...check, incidents: check.incidents.filter((it) => !isOver(it)) };
}

function problemsOf(check: CheckReport): readonly StatusProblem[] {
  const { resource, passed, incidents, node: holder } = check;
  // The server that has the address fails at loopback as well, so it listens on the floating address alone.
  const isUncheckable = passed.includes('owner') && !passed.includes('own');
  const isVoid = (sighting: Sighting): boolean => isUncheckable && sighting.vantage === 'own';
  const sightings = check.sightings.filter((sighting) => !isVoid(sighting));
  const text = `the standbys of ${resource} are not checked, because it answers only at its floating address: let it listen at loopback and at the address of its node too`;
  const isJudged = ({ node }: Sighting): boolean =>
    incidents.some((it) => it.isDown && (it.isCopy ? it.node === node : node === holder));
  const open = sightings.filter((sighting) => sighting.result !== 'passed' && !isJudged(sighting));
  return [
    ...(check.sightings.some(isVoid) ? [problem('note', 'check-doubtful', resource, text)] : []),
    ...incidents.flatMap((incident) => incidentProblem(check, incident) ?? []),
    ...(check.closed ?? []).map((closed) => closedProblem(check, closed)),
    ...[...Map.groupBy(open, ({ node }) => node)].flatMap(([node, list]) =>
      sightingProblems(check, node, list),
    ),
  ];
}

function closedProblem(
  { resource, hasOpenNode }: CheckReport,
  { node, text: found, isAsked }: ClosedNode,
): StatusProblem {
  const cleanup = `holdfast resource cleanup ${resource}`;
  const fact = isAsked
    ? `the copy of ${resource} on ${node} does not answer other nodes: ${found}`
    : `${resource} has left ${node}, where it could not be reached (${found}), and the cluster cannot check whether that is repaired`;
  const text = `${fact}. Check the firewall of ${node}${hasOpenNode ? '' : ': a failover would leave clients without answers'}`;
  const next = isAsked
    ? `if only the floating address is meant to be open: ${cleanup} --node ${node}`
    : `after a repair: ${cleanup}`;
  return problem(
    isAsked || !hasOpenNode ? 'warning' : 'note',
    'standby-closed',
    resource,
    text,
    next,
  );
}

function incidentProblem(check: CheckReport, incident: Incident): StatusProblem | undefined {
  const { resource } = check;
  const { node, isCopy, isDown, isBraked, hold } = incident;
  const cleanup = `holdfast resource cleanup ${resource}`;
  if (!isDown) {
    const text = `${subjectText({ resource, isCopy })} answers again on ${node}. Restarts and moves did not help, so the cluster does not try them again until it has answered for 5 min`;
    return isBraked ? problem('note', 'service-braked', resource, text, cleanup) : undefined;
  }
  const text = verdictText({ ...incident, resource });
  const logs = `holdfast logs --resource=${check.server}`;
  const next =
    incident.step === 'brake'
      ? `after a repair: ${cleanup}`
      : hold === 'never-passed'
        ? `if the check is wrong: holdfast resource set ${resource} health=CHECK`
        : logs;
  return isCopy && !isAllSilent(check)
    ? problem('warning', 'copy-unanswered', resource, text + whereAsked(check, incident), next)
    : problem('critical', 'service-unanswered', resource, text, next);
}

/** A server that has passed at loopback may since have been configured to listen at its floating address alone. */
function whereAsked({ node: holder }: CheckReport, { text }: Incident): string {
  return holder !== undefined && text.includes('connection refused')
    ? '. A copy without the floating address is checked at the loopback address, so it must listen there too'
    : '';
}

/** Reports about one server on which its node has not decided, or has decided to do nothing. */
function sightingProblems(
  check: CheckReport,
  node: NodeId,
  list: readonly Sighting[],
): readonly StatusProblem[] {
  const { resource, target, passed } = check;
  const logs = `holdfast logs --resource=${check.server}`;
  const blind = list
    .filter(({ result }) => result === 'blind' || result === 'slow')
    .map(({ by, text, result }) =>
      problem(
        'warning',
        'check-doubtful',
        resource,
        result === 'slow'
          ? `${resource} on ${node} is slow or hangs: ${text}. The CPUs of ${by} are saturated, so the cluster waits longer before it acts`
          : `${by} cannot check ${resource} at ${target}: ${text}`,
        by === node || result === 'slow' ? logs : networkOf(by),
      ),
    );
  const failing = list.filter(isFailing);
  const own = failing.find(({ by }) => by === node);
  const first = own ?? failing[0];
  if (first === undefined) return blind;
  const askers = failing.map(({ by }) => by).join(', ');
  const answered = check.sightings.find((it) => it.node === node && it.result === 'passed');
  if (
    check.isBehind &&
    node === check.node &&
    answered === undefined &&
    passed.includes('others')
  ) {
    const text = `${resource} on ${node} does not answer ${askers}: ${first.text}. ${node} is behind, and cannot repair that`;
    return [...blind, problem('critical', 'service-unanswered', resource, text, logs)];
  }
  if (own === undefined || answered !== undefined) {
    const suspect = passed.includes('others') || answered !== undefined ? first.by : node;
    const because =
      answered !== undefined
        ? `${answered.by} gets an answer, so look at the firewall and the routes of ${askers}`
        : passed.includes('others')
          ? `${node} itself gets an answer, so look at the firewalls and the routes of these nodes`
          : `${node} itself gets an answer, and no other node ever got one, so ${resource} is not moved. Open the port in the firewall of ${node}`;
    const text = `${askers} ${failing.length > 1 ? 'get' : 'gets'} no answer from ${resource} at ${target}: ${first.text}. ${because}`;
    return [...blind, problem('warning', 'check-doubtful', resource, text, networkOf(suspect))];
  }
  const isCopy = node !== check.node;
  const when =
    own.result === 'starting' ? 'has started, and does not answer yet' : 'does not answer';
  const text = `${subjectText({ resource, isCopy })} on ${node} ${when}: ${own.text}`;
  return isCopy && !isAllSilent(check)
    ? [...blind, problem('warning', 'copy-unanswered', resource, text, logs)]
    : [...blind, problem('critical', 'service-unanswered', resource, text, logs)];
}

function networkOf(node: NodeId): string {
  return `on ${node}: nft list ruleset && ip route`;
}

/** Whether no copy of a clone answers. */
function isAllSilent({ copies = [], sightings }: CheckReport): boolean {
  return (
    copies.length > 0 &&
    copies.every((node) => sightings.some((it) => it.by === node && isFailing(it)))
  );
}

/** Only failures are reported, so a check counts as passed only on a node from which the reports are current. */
function isKnownToAnswer(check: CheckReport, status: StatusReport): boolean {
  const nodes = check.node === undefined ? (check.copies ?? []) : [check.node];
  return (
    !hasOldReports(status) &&
    viewOf(status)
      .of(check.server)
      .some((it) => nodes.includes(it.node) && isWorking(it)) &&
    !isUnplugged(check, status) &&
    !problemsOf(check).some(({ severity }) => severity === 'critical')
  );
}

/** The node of a service passes its own check without a cable, and other nodes may never have reached the service. */
function isUnplugged({ node, server }: CheckReport, status: StatusReport): boolean {
  const topOf = (id: ResourceId): ResourceId | undefined =>
    chainTo(status.resources, id).at(-1)?.id;
  const addresses = node === undefined ? [] : unpluggedAddresses(status, node);
  return addresses.some((id) => topOf(id) === topOf(server));
}

function metricsOf(check: CheckReport, status: StatusReport): readonly SectionMetric[] {
  const { resource, outages, lastDownMs = 0 } = check;
  const { wallMs } = status;
  const incident = check.incidents.find(({ isCopy }) => !isCopy);
  const isUp = isKnownToAnswer(check, status);
  const downMs = check.downMs + (incident?.isDown ? Math.max(0, wallMs - incident.sinceMs) : 0);
  const gauge = (name: string, help: string, value: number): SectionMetric => ({
    name,
    help,
    labels: { resource },
    value,
  });
  return [
    gauge('health_up', 'Whether the service answers its check.', Number(isUp)),
    gauge(
      'health_braked',
      'Whether repairs did not help, and are not repeated.',
      Number(incident?.isBraked === true),
    ),
    gauge(
      'health_outages',
      'Number of outages that the check has measured.',
      outages + Number(incident?.isDown === true),
    ),
    gauge('health_down_seconds', 'Sum of the times of these outages.', downMs / 1000),
    gauge('health_last_down_seconds', 'Time of the last outage that has ended.', lastDownMs / 1000),
  ];
}
