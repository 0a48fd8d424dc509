import type { FeatureStatus } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import type { NodeId } from '../../model/ids.ts';
import { listText } from '../../model/reason-text.ts';
import { type BackEnd, type BalancerStatus, NO_INSTANCE } from './model/farm-status.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Undefined: the cluster has no load balancer farm. */
    readonly farms?: readonly FarmReport[];
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly farms: FarmProblemCode;
  }
}

/** A load balancer farm, as its balancers have last reported. */
export interface FarmReport {
  readonly name: string;
  readonly addresses: readonly FarmAddressReport[];
  /** Back ends that its configuration names, beside services. */
  readonly named: readonly string[];
  readonly balancers: readonly BalancerStatus[];
}

/** A floating address for clients, and the resource that moves it. */
export interface FarmAddressReport {
  readonly address: string;
  readonly resource: string;
}

/** What one or several balancers say of a back end. */
interface SeenBackEnd extends BackEnd {
  readonly nodes: readonly NodeId[];
}

type FarmProblemCode = 'farm-down' | 'farm-balancer' | 'farm-back-end' | 'farm-drained';

export const featureStatus: FeatureStatus<FarmProblemCode> = {
  rank: 3,
  problems: farmProblems,
  meanings: {
    'farm-down': 'no back end of a load balancer farm works.',
    'farm-balancer': 'a balancer does not follow the configuration of its farm.',
    'farm-back-end': 'a back end of a farm does not work.',
    'farm-drained': 'a back end of a farm was drained on request.',
  },
  consequences: ['farm-down', 'farm-back-end'],
};

/** Back ends that do not work, and balancers that do not follow the configuration. */
export function farmProblems(status: StatusReport): readonly StatusProblem[] {
  return (status.farms ?? []).flatMap((farm) => {
    // The last report of a lost node no longer counts. A balancer that does not run is a resource with its own problem.
    const balancers = farm.balancers.filter(({ node }) => isJoined(node, status));
    const isDown = balancers.every(({ backEnds }) => backEnds === undefined);
    return [
      ...balancers.flatMap((balancer) => ownProblems(balancer, isDown)),
      ...backEndProblems(farm.name, balancers),
    ];
  });
}

function isJoined(node: NodeId, { facts }: StatusReport): boolean {
  return facts.members.some((member) => member.node === node && member.presence === 'joined');
}

/** `isDown`: no balancer of the farm runs. Then the trouble is the probable cause, and stands before its consequences. */
function ownProblems(
  { farm, node, trouble = [] }: BalancerStatus,
  isDown: boolean,
): readonly StatusProblem[] {
  // The journal knows nothing about a service without instances.
  const nextFor = (text: string): string =>
    text.startsWith(NO_INSTANCE)
      ? 'holdfast service list'
      : `on ${node}: journalctl -u holdfast -e`;
  return trouble.map((text) =>
    problem(
      isDown ? 'critical' : 'warning',
      'farm-balancer',
      farm,
      `farm ${farm} on ${node}: ${text}`,
      nextFor(text),
    ),
  );
}

function backEndProblems(
  farm: string,
  balancers: readonly BalancerStatus[],
): readonly StatusProblem[] {
  const next = `holdfast farm status ${farm}`;
  const working = balancers.filter(({ backEnds }) => backEnds !== undefined);
  const down = seenIn(working, 'down');
  const dark = working.filter(({ backEnds = [] }) => backEnds.every(({ state }) => state !== 'up'));
  const found = down.map(({ address, nodes, reason }) => {
    const where = nodes.length < working.length ? ` for ${listText(nodes)}` : '';
    const why = reason === undefined ? '' : `: ${reason}`;
    const text = `farm ${farm}: the back end ${address} does not work${where}${why}`;
    return problem('warning', 'farm-back-end', farm, text, next);
  });
  const drained = [...seenIn(working, 'drained'), ...seenIn(working, 'drains')];
  const addresses = [...new Set(drained.map(({ address }) => address))];
  const notes = addresses.map((address) => {
    const text = `farm ${farm}: the back end ${address} is drained and gets no new clients`;
    const undo = `holdfast farm drain ${farm} ${address} --undo`;
    return problem('note', 'farm-drained', farm, text, undo);
  });
  if (dark.length === 0 || dark.length < working.length) return [...found, ...notes];
  const text = `farm ${farm}: no back end works, so its clients are not served`;
  return [problem('critical', 'farm-down', farm, text, next), ...found, ...notes];
}

function seenIn(
  balancers: readonly BalancerStatus[],
  state: BackEnd['state'],
): readonly SeenBackEnd[] {
  const all = balancers.flatMap(({ node, backEnds = [] }) =>
    backEnds.filter((item) => item.state === state).map((item) => ({ ...item, node })),
  );
  return [...Map.groupBy(all, ({ address }) => address).values()].flatMap((same) => {
    const [first] = same;
    return first === undefined ? [] : [{ ...first, nodes: same.map(({ node }) => node) }];
  });
}
