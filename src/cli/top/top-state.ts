import type { StatusReport } from '../../api/requests.ts';
import { nodeViews } from '../../api/view/node-view.ts';
import { resourceViews } from '../../api/view/resource-view.ts';
import type { ClusterEvent } from '../../model/event.ts';

/** Something on the screen that can be chosen. */
export interface Item {
  readonly kind: 'node' | 'resource';
  readonly name: string;
}

/** The actions that a key can start on the chosen item. */
export type TopAction =
  | { readonly kind: 'move' | 'cleanup'; readonly resource: string }
  | { readonly kind: 'standby' | 'online'; readonly node: string };

/** All that the screen is drawn from. */
export interface TopState {
  /** Undefined until the first answer. */
  readonly status: StatusReport | undefined;
  /** Why there is no newer one. */
  readonly trouble: string | undefined;
  /** Newest last. */
  readonly events: readonly ClusterEvent[];
  readonly chosen: Item | undefined;
  /** Is done when it is confirmed. */
  readonly asked: TopAction | undefined;
  /** The result of the last key. */
  readonly message: string | undefined;
}

export const firstState: TopState = {
  status: undefined,
  trouble: undefined,
  events: [],
  chosen: undefined,
  asked: undefined,
  message: undefined,
};

/** Number of events kept: more than the tallest screen has lines. */
const EVENTS_MAX = 200;

export function withEvents(state: TopState, events: readonly ClusterEvent[]): TopState {
  return { ...state, events: [...state.events, ...events].slice(-EVENTS_MAX) };
}

/** Everything that can be chosen, from top to bottom. */
export function itemsOf(status: StatusReport | undefined): readonly Item[] {
  if (status === undefined) return [];
  const nodes = nodeViews(status).map(({ node }): Item => ({ kind: 'node', name: node }));
  const resources = resourceViews(status).map(({ name }): Item => ({ kind: 'resource', name }));
  return [...nodes, ...resources];
}

export function isSame(a: Item | undefined, b: Item | undefined): boolean {
  return a?.kind === b?.kind && a?.name === b?.name;
}

/** The result of a key: nothing is changed before it is confirmed. */
export interface TopKeyResult {
  readonly state: TopState;
  readonly isOver?: boolean;
  readonly confirmed?: TopAction;
  /** The resource whose state is to be explained. */
  readonly why?: string;
}

export function pressed(state: TopState, key: string): TopKeyResult {
  if (state.asked !== undefined) {
    const calm = { ...state, asked: undefined };
    if (key === 'y') return { state: { ...calm, message: undefined }, confirmed: state.asked };
    return { state: { ...calm, message: 'nothing was changed' } };
  }
  switch (key) {
    case 'q':
      return { state, isOver: true };
    case 'escape':
      // One step back: an answer, then the choice, then the program.
      if (state.message !== undefined) return { state: { ...state, message: undefined } };
      if (state.chosen !== undefined) return { state: { ...state, chosen: undefined } };
      return { state, isOver: true };
    case '?':
    case 'h':
      return { state: { ...state, message: keysHelp } };
    case 'up':
    case 'k':
      return { state: moved(state, -1) };
    case 'down':
    case 'j':
      return { state: moved(state, 1) };
    case 'w':
    case 'm':
    case 'c':
      return resourceKey(state, key);
    case 's':
    case 'o':
      return nodeKey(state, key);
    default:
      return { state };
  }
}

const keysHelp = 'w: why here  m: move  c: clear failures  s, o: standby, online  q: quit';

function resourceKey(state: TopState, key: 'w' | 'm' | 'c'): TopKeyResult {
  const { chosen } = state;
  if (chosen?.kind !== 'resource') return hint(state, 'resource');
  if (key === 'w') return { state, why: chosen.name };
  const kind = key === 'm' ? 'move' : 'cleanup';
  return { state: { ...state, asked: { kind, resource: chosen.name } } };
}

function nodeKey(state: TopState, key: 's' | 'o'): TopKeyResult {
  const { chosen } = state;
  if (chosen?.kind !== 'node') return hint(state, 'node');
  const kind = key === 's' ? 'standby' : 'online';
  return { state: { ...state, asked: { kind, node: chosen.name } } };
}

function moved(state: TopState, by: -1 | 1): TopState {
  const items = itemsOf(state.status);
  const at = items.findIndex((item) => isSame(item, state.chosen));
  const next = at < 0 ? 0 : Math.min(items.length - 1, Math.max(0, at + by));
  return { ...state, chosen: items[next], message: undefined };
}

function hint(state: TopState, kind: Item['kind']): TopKeyResult {
  return { state: { ...state, message: `choose a ${kind} first: arrow keys` } };
}

/** The question before anything is changed. */
export function askText(action: TopAction): string {
  switch (action.kind) {
    case 'move':
      return `move ${action.resource} to the best other node?`;
    case 'cleanup':
      return `clear the failures of ${action.resource}?`;
    case 'standby':
      return `move all resources off ${action.node}?`;
    case 'online':
      return `let ${action.node} run resources again?`;
  }
}
