import { causeText } from '../model/event-text.ts';
import { awaitingProof } from '../model/fencing/awaiting-proof.ts';
import { WILL_RESET } from '../model/fencing/fence-disk.ts';
import {
  type FenceCheck,
  type FenceRequest,
  isPending,
  tryUnderWay,
} from '../model/fencing/fencing.ts';
import type { NodeId } from '../model/ids.ts';
import type { ClusterStatus } from '../model/status.ts';
import { spanText } from '../model/text/duration.ts';
import type { FencingReport } from './fencing-report.ts';
import type { StatusReport } from './requests.ts';
import type { StatusProblem } from './status-problem.ts';

/** What a person should know about fencing. */
export function fencingProblems(status: StatusReport): readonly StatusProblem[] {
  const { fencing } = status;
  if (fencing === undefined) return [];
  return [
    ...fencing.status.requests.flatMap((request) => requestProblem(request, fencing, status)),
    ...abandonedOrders(fencing, status),
    ...deviceProblems(fencing, status),
    ...uncovered(fencing, status),
  ];
}

function requestProblem(
  request: FenceRequest,
  fencing: FencingReport,
  status: StatusReport,
): readonly StatusProblem[] {
  const { id, node, phase, tries, sinceMs, cause, by } = request;
  const about = node;
  const waiting = waitingFor(node, status);
  const last = tries.findLast(({ end }) => end !== undefined && !end.succeeded);
  const said = last === undefined ? '' : `; ${last.device} reported: ${last.end?.reason}`;
  if (phase === 'failed') {
    const text = `${node} could not be fenced${said}${waiting}`;
    const next = `switch ${node} off by hand, then: holdfast fence confirm ${node}`;
    return [{ severity: 'critical', code: 'fence-failed', about, text, next }];
  }
  if (phase !== 'open') return [];
  if (fencing.held.includes(id)) {
    const text = `the fencing of ${node} is held, because too many nodes were to be fenced at the same time (is the network down?)${waiting}`;
    const next = `holdfast fence ${node}`;
    return [{ severity: 'critical', code: 'fence-held', about, text, next }];
  }
  const at = tryUnderWay(request);
  const who = at === undefined ? '' : ` by ${at.device}`;
  const span = spanText(status.wallMs - sinceMs);
  const why = 'instance' in cause ? ` (${causeText(cause, by)})` : '';
  const text = `${node} is being fenced${who}, for ${span} so far${why}${said}${waiting}`;
  return [{ severity: 'warning', code: 'fencing', about, text, next: 'holdfast fence status' }];
}

/** Resources that start nowhere before the node is proven off. */
function waitingFor(node: NodeId, status: StatusReport): string {
  const { facts, fencing } = status;
  const member = facts.members.find((item) => item.node === node);
  if (member === undefined) return '';
  const canBeFenced = fencing?.unfenceable.includes(node) === false;
  const names = awaitingProof(member, facts, status, canBeFenced);
  return names.length === 0 ? '' : `; not started elsewhere until then: ${names.join(', ')}`;
}

/** A check also counts after its node has stopped: the order stays on the disk. */
function abandonedOrders(
  { status: { checks, requests } }: FencingReport,
  { facts }: StatusReport,
): readonly StatusProblem[] {
  const isRefuted = ({ device, atMs }: FenceCheck): boolean =>
    checks.some((other) => other.device === device && other.succeeded && other.atMs > atMs);
  const warnings = checks.filter((check) => check.reason.includes(WILL_RESET) && !isRefuted(check));
  if (warnings.length === 0) return [];
  return facts.members.flatMap(({ node, presence, sinceMs }): readonly StatusProblem[] => {
    const names = ({ reason }: FenceCheck): readonly string[] =>
      reason.slice(0, reason.indexOf(WILL_RESET)).split(/,? /);
    const check = warnings.find((item) => item.atMs >= sinceMs && names(item).includes(node));
    const isWanted = requests.some((request) => request.node === node && isPending(request));
    if (check === undefined || presence !== 'joined' || isWanted) return [];
    const text =
      `${node} will reset itself as soon as it can read the fence device ${check.device} again, because a cancelled ` +
      'fence request could not be erased from it. Stop and start holdfast there before you repair its disk';
    const next = `on ${node}: systemctl stop holdfast && systemctl start holdfast`;
    return [{ severity: 'critical', code: 'fence-order', about: node, text, next }];
  });
}

function deviceProblems(
  fencing: FencingReport,
  { wallMs, facts }: StatusReport,
): readonly StatusProblem[] {
  return fencing.devices.flatMap(({ id }) => {
    const own = presentChecks(fencing, id, facts);
    const bad = own.filter(({ succeeded }) => !succeeded);
    const [first] = bad;
    if (first === undefined) return [];
    const who =
      bad.length === own.length ? 'fails' : `fails on ${bad.map((c) => c.runner).join(', ')}`;
    const text = `fence device ${id} ${who}: ${first.reason}; ${provenText(own, wallMs)}`;
    const next = 'holdfast fence test';
    return [{ severity: 'warning', code: 'fence-device', about: id, text, next }];
  });
}

/** What the members that could run a device now have found out about it. */
export function presentChecks(
  { status }: FencingReport,
  device: string,
  { members }: Pick<ClusterStatus, 'members'>,
): readonly FenceCheck[] {
  const isHere = (runner: NodeId): boolean =>
    members.some(({ node, presence }) => node === runner && presence === 'joined');
  return status.checks.filter((item) => item.device === device && isHere(item.runner));
}

/** When a check of it last succeeded. */
export function provenText(checks: readonly FenceCheck[], wallMs: number): string {
  const proven = Math.max(...checks.map(({ provenAtMs }) => provenAtMs ?? 0));
  return proven > 0
    ? `last successful test ${spanText(wallMs - proven)} ago`
    : 'it has never passed a test';
}

function uncovered(
  { unfenceable }: FencingReport,
  { options, nodes }: StatusReport,
): readonly StatusProblem[] {
  const names = unfenceable.filter((node) => nodes[node]?.role !== 'witness');
  if (names.length === 0 || options.takeover !== 'fencing') return [];
  const text =
    `no fence device can fence ${names.join(', ')}: if such a node is lost, its resources start elsewhere only ` +
    'after an operator has confirmed that it is off';
  const next = 'holdfast help protection';
  return [{ severity: 'warning', code: 'unfenceable', about: names[0], text, next }];
}
