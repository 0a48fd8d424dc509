import type { FeatureStatus, FeatureTable, PageSection } from '../../api/feature-status.ts';
import type { StatusReport } from '../../api/requests.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import { viewOf } from '../../api/view/cluster-view.ts';
import { isWorking } from '../../api/view/instance-view.ts';
import { isOutdated } from '../../api/view/seen-status.ts';
import type { NodeId } from '../../model/ids.ts';
import { listText } from '../../model/reason-text.ts';
import { type BackEnd, type BalancerStatus, NO_INSTANCE, NOT_SHARED } from './model/farm-status.ts';
import { balancerName } from './model.ts';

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

/** A farm as the asked node knows it at present. */
export interface SeenFarm extends Pick<FarmReport, 'name' | 'named'> {
  readonly addresses: readonly SeenAddress[];
  /** `isUnknown`: its last report may be outdated. */
  readonly balancers: readonly (BalancerStatus & { readonly isUnknown?: true })[];
}

export interface SeenAddress {
  readonly address: string;
  /** Undefined: no node is known to have it. */
  readonly node: NodeId | undefined;
  /** A node of which there is no news may have it. */
  readonly isUnknown?: true;
}

/** Within this time after its start a balancer is reported, unless its back ends are as before. */
const FIRST_REPORT_MS = 2000;

/** The farms without what the log still says about nodes that are gone (docs/dev/adr/0067). */
export function seenFarms(report: StatusReport): readonly SeenFarm[] {
  const { farms = [] } = report;
  if (farms.length === 0) return [];
  const { of, sights } = viewOf(report);
  const isOld = isOutdated(report);
  const addressOf = ({ address, resource }: FarmAddressReport): SeenAddress => {
    const node = of(resource).find(isWorking)?.node;
    const mayRun = of(resource).some(({ state }) => state === 'unknown');
    return { address, node, ...(node === undefined && mayRun ? { isUnknown: true } : {}) };
  };
  return farms.map(({ name, named, addresses, balancers }) => ({
    name,
    named,
    addresses: addresses.map(addressOf),
    balancers: balancers.map((balancer) => {
      const { farm, node, sinceMs } = balancer;
      const sight = sights.get(node) ?? 'gone';
      if (sight === 'gone') return { farm, node, sinceMs };
      const copy = of(balancerName(farm)).find((item) => item.node === node);
      // Its report of that may be late.
      const { backEnds: _, ...idle } = balancer;
      if (copy?.last === 'stopped' && sight === 'known') return idle;
      // The reports of the asked node also need the log.
      const isLate =
        isOld || (node === report.self && (!report.lease.standing || report.own !== undefined));
      // Before the probe and just after a start, the report is about an earlier process.
      const isNew =
        copy === undefined ||
        (copy.sinceMs > sinceMs && Math.abs(report.wallMs - copy.sinceMs) < FIRST_REPORT_MS);
      const isFormer = isNew && balancer.backEnds !== undefined;
      return sight === 'unknown' || isLate || isFormer
        ? { ...balancer, isUnknown: true }
        : balancer;
    }),
  }));
}

/** Where an address of a farm is: `192.0.2.101 on alpha`. */
export function addressPlaceText({ address, node, isUnknown }: SeenAddress): string {
  return `${address} on ${node ?? (isUnknown ? 'an unknown node' : 'no node')}`;
}

/** Whether only balancers of which there is no news have reported back ends. */
function hasNoNews({ balancers }: SeenFarm): boolean {
  const reporting = balancers.filter(({ backEnds }) => backEnds !== undefined);
  return reporting.length > 0 && reporting.every(({ isUnknown }) => isUnknown);
}

/** What one or several balancers say of a back end. */
interface SeenBackEnd extends BackEnd {
  readonly nodes: readonly NodeId[];
}

type FarmProblemCode = 'farm-down' | 'farm-balancer' | 'farm-back-end' | 'farm-drained';

const PAGE_FARMS_MAX = 100;

export const featureStatus: FeatureStatus<FarmProblemCode> = {
  rank: 3,
  problems: farmProblems,
  pageSection,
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
  return seenFarms(status).flatMap((farm) => {
    // A balancer that does not run is a resource with its own problem.
    const balancers = farm.balancers.filter(({ isUnknown }) => !isUnknown);
    const isDown = balancers.every(({ backEnds }) => backEnds === undefined);
    return [
      ...balancers.flatMap((balancer) => ownProblems(balancer, isDown)),
      ...backEndProblems(farm.name, balancers),
    ];
  });
}

/** `isDown`: no balancer of the farm runs. Then the trouble is the probable cause, and stands before its consequences. */
function ownProblems(
  { farm, node, trouble = [] }: BalancerStatus,
  isDown: boolean,
): readonly StatusProblem[] {
  const nextFor = (text: string): string => {
    if (text.startsWith(NOT_SHARED)) return 'allow that port in the firewalls of the balancers';
    // The journal knows nothing about a service without instances.
    if (text.startsWith(NO_INSTANCE)) return 'holdfast service list';
    return `on ${node}: journalctl -u holdfast -e`;
  };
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

/** Which node has the addresses of each farm, and how many of its back ends work. */
function pageSection(status: StatusReport): PageSection | undefined {
  const rows = seenFarms(status).slice(0, PAGE_FARMS_MAX).map(farmRow);
  if (rows.length === 0) return undefined;
  const head = ['FARM', 'ADDRESS', 'BACK ENDS', 'NOT UP'];
  return { id: 'farms', title: 'Farms', label: 'Load balancer farms', table: { head, rows } };
}

function farmRow(farm: SeenFarm): FeatureTable['rows'][number] {
  const { name, addresses, balancers } = farm;
  const places = addresses.map(addressPlaceText).join(', ');
  if (hasNoNews(farm)) return [name, places, { text: 'unknown', mood: 'warn' }, '-'];
  // A back end works for clients if one balancer reaches it.
  const states = new Map<string, BackEnd>();
  for (const backEnd of balancers.flatMap(({ backEnds = [], isUnknown }) =>
    isUnknown ? [] : backEnds,
  )) {
    if (states.get(backEnd.address)?.state !== 'up') states.set(backEnd.address, backEnd);
  }
  const others = [...states.values()].filter(({ state }) => state !== 'up');
  const up = states.size - others.length;
  const mood = up === 0 ? 'bad' : others.length === 0 ? 'good' : 'warn';
  const texts = others.map(({ address, state }) => `${address} ${state}`);
  return [
    name,
    places,
    { text: `${up} of ${states.size} up`, mood },
    texts.length === 0 ? '-' : texts.join(', '),
  ];
}
