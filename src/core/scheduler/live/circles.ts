/**
 * The policy places one resource after the other, and counts the stickiness of its dependents. So one resource can be pulled to the
 * node of another, drive that one away, and follow it again. Such circles are found before their first stop (docs/dev/adr/0152).
 */

import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import { isUp, localAt } from '../facts.ts';
import { HOLD_SCORE } from '../places.ts';
import { decide } from '../policy/decide.ts';
import type { Decision } from '../policy/decision.ts';
import type { BanInput, InstanceInput, PolicyInput } from '../policy/input.ts';
import { nodeAt, partOf, type Situation } from '../situation.ts';

/** The nodes of instances that run only once. */
type Layout = ReadonlyMap<string, string>;

/** The number of decisions that are foreseen. Independent circles of two, three and four steps repeat together after twelve. */
const FORESIGHT_MAX = 16;

/** The decision of the policy. If it would lead into a circle, the resources in it stay at the step that moves the fewest. */
export function decideSteadily(situation: Situation, input: PolicyInput): Decision {
  const decision = decide(input);
  const isEntangled =
    input.options.placement !== 'default' ||
    input.constraints.some(({ kind }) => kind === 'colocation');
  if (!isEntangled) return decision;
  const singles = new Set<string>(
    situation.instances.flatMap(({ id, home }) => (home === undefined ? [id] : [])),
  );
  const present = healthyLayout(situation);
  const first = layoutOf(decision, singles);
  if (leaving(present, first).length === 0) return decision;
  // An instance that cannot start has a node and takes room there, but gets no stickiness.
  const stuck = new Set(
    decision.steps.flatMap((it) => (it.action === 'start' && it.blockedBy ? [it.instance] : [])),
  );
  const running = (layout: Layout): Layout => new Map([...layout].filter(([id]) => !stuck.has(id)));
  const nextOf = (layout: Layout): Layout =>
    layoutOf(decide(atRest(input, singles, running(layout))), singles);
  // A group that is half started has other scores than the whole one, and so may never get to its last member.
  const whole = withWholeGroups(situation, present, running(first));
  const then = whole && nextOf(whole);
  const circle = then && isSame(whole, running(then)) ? [then, first] : circleFrom(first, nextOf);
  const [calmest] = circle.toSorted(
    (a, b) => leaving(present, a).length - leaving(present, b).length || b.size - a.size,
  );
  if (calmest === undefined || circle.length === 1) return decision;
  const restless = new Set(circle.flatMap((step) => leaving(calmest, step)));
  const pins = [...restless].flatMap((id) => bansBeside(situation, id, calmest.get(id)));
  const pinned = decide({ ...input, bans: [...(input.bans ?? []), ...pins] });
  return layoutOf(pinned, singles).size < calmest.size ? decision : pinned;
}

/** The layouts that repeat for ever: only one if the cluster comes to rest, none if that cannot be foreseen. */
function circleFrom(first: Layout, nextOf: (layout: Layout) => Layout): readonly Layout[] {
  const path: Layout[] = [];
  for (let step = first; path.length < FORESIGHT_MAX; step = nextOf(step)) {
    const at = path.findIndex((it) => isSame(it, step));
    if (at >= 0) return path.slice(at);
    path.push(step);
  }
  return [];
}

/** The instances that work on a node that accepts them, and are meant to run. */
function healthyLayout(situation: Situation): Layout {
  const layout = new Map<string, string>();
  for (const instance of situation.instances) {
    if (instance.home !== undefined || partOf(situation, instance).intended) continue;
    for (const place of instance.notable) {
      const { id, refusal } = nodeAt(situation, place);
      if (!refusal && isUp(localAt(instance.locals, place))) layout.set(instance.id, id);
    }
  }
  return layout;
}

/** The planned layout without any move, if that gives a group its missing members. */
function withWholeGroups(
  { units }: Situation,
  present: Layout,
  planned: Layout,
): Layout | undefined {
  const missing = units.flatMap(({ parts }) => {
    const members = parts.map(({ primitive }) => primitive.id);
    const node = present.get(members[0] ?? '');
    if (node === undefined) return [];
    return members
      .filter((id) => planned.has(id) && !present.has(id))
      .map((id) => [id, node] as const);
  });
  return missing.length === 0 ? undefined : new Map([...planned, ...present, ...missing]);
}

function layoutOf({ placements }: Decision, singles: ReadonlySet<string>): Layout {
  const layout = new Map<string, string>();
  for (const { instance, node, role } of placements) {
    if (node !== undefined && role !== 'stopped' && singles.has(instance))
      layout.set(instance, node);
  }
  return layout;
}

function isSame(a: Layout, b: Layout): boolean {
  return a.size === b.size && leaving(a, b).length === 0;
}

function leaving(before: Layout, after: Layout): readonly string[] {
  return [...before.keys()].filter((id) => before.get(id) !== after.get(id));
}

/** The input after a layout is reached. Faults and failures stay as they are, so no step of a circle is on a node that they ban. */
function atRest(input: PolicyInput, singles: ReadonlySet<string>, layout: Layout): PolicyInput {
  const arrived = Map.groupBy(layout.keys(), (id) => layout.get(id));
  const started = (resource: string): InstanceInput => ({ resource, role: 'started' });
  const isLastPlace = ({ resource, reason, isHabit, score = 0 }: BanInput): boolean =>
    isHabit === true && reason.rule === 'stickiness' && score < HOLD_SCORE && layout.has(resource);
  return {
    ...input,
    bans: input.bans?.filter((ban) => !isLastPlace(ban)) ?? [],
    states: input.states.map((state) => ({
      ...state,
      instances: [
        ...state.instances.filter((it) => !singles.has(it.resource) || it.lockedAtS !== undefined),
        ...(arrived.get(state.name) ?? []).map(started),
      ],
    })),
  };
}

function bansBeside(
  { nodes }: Situation,
  resource: string,
  kept: string | undefined,
): readonly BanInput[] {
  const reason = { rule: 'no-rest', resource: primitiveOf(resource as InstanceId) } as const;
  return nodes.flatMap(({ id: node }) => (node === kept ? [] : [{ resource, node, reason }]));
}
