import type { StatusReport } from '../api/requests.ts';
import type { NodeView } from '../api/view/node-view.ts';
import type { ResourceView } from '../api/view/resource-view.ts';
import { counted } from '../model/reason-text.ts';

/** What the status of a large cluster shows of its nodes and resources. */
export interface Brief {
  readonly nodes: readonly NodeView[];
  readonly resources: readonly ResourceView[];
  /** A line about those that are left out; undefined: there is none. */
  readonly nodesLeftOut: string | undefined;
  readonly resourcesLeftOut: string | undefined;
}

/** Lines that are no rows: a head and a line about the rest, for each table. */
const FRAME_LINES = 4;
/** Rows of each table that are shown even if the screen is full. */
const ROWS_MIN = 2;

const urgentStates: readonly NodeView['state'][] = ['lost', 'down', 'silent'];

/** Chooses what fits into `lines`: nodes only if they are not online, and first the resources that need attention. */
export function briefOf(
  status: StatusReport,
  nodes: readonly NodeView[],
  resources: readonly ResourceView[],
  lines: number,
): Brief {
  const rows = Math.max(2 * ROWS_MIN, lines - FRAME_LINES);
  const unusual = nodes
    .filter(
      ({ state }) => state !== 'online' && !(state === 'maintenance' && status.options.maintenance),
    )
    .toSorted(
      (a, b) => Number(urgentStates.includes(b.state)) - Number(urgentStates.includes(a.state)),
    );
  const shownNodes = unusual.slice(0, Math.max(Math.floor(rows / 2), rows - resources.length));
  const room = rows - shownNodes.length;
  const shownResources = resources.length <= room ? resources : firstOf(resources, room);
  const hiddenNodes = nodes.length - shownNodes.length;
  const hiddenResources = resources.filter((view) => !shownResources.includes(view));
  const odd = (count: number, what: string): string =>
    count === 0 ? '' : `, ${count} of them ${what}`;
  return {
    nodes: shownNodes,
    resources: shownResources,
    nodesLeftOut:
      shownNodes.length === 0
        ? undefined
        : `… and ${counted(hiddenNodes, 'more node', 'more nodes')}${odd(unusual.length - shownNodes.length, 'not online')}: holdfast node list`,
    resourcesLeftOut:
      hiddenResources.length === 0
        ? undefined
        : `… and ${counted(hiddenResources.length, 'more resource', 'more resources')}${odd(hiddenResources.filter(needsAttention).length, 'not running')}: holdfast resource list`,
  };
}

/** Those that need attention first, each in the order of the configuration. */
function firstOf(resources: readonly ResourceView[], count: number): readonly ResourceView[] {
  const troubled = resources.filter(needsAttention);
  const first = [...troubled, ...resources.filter((view) => !needsAttention(view))];
  return first.slice(0, count);
}

export function needsAttention({ state, stoppedByWish, lacksPrimary }: ResourceView): boolean {
  return lacksPrimary === true || (state !== 'running' && !(state === 'stopped' && stoppedByWish));
}
