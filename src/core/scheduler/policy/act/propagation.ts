import { soleLocation } from '../assign/view.ts';
import { type Colocation, effects } from '../constrain/constraints.ts';
import type { Node, Resource } from '../read/cluster.ts';
import { primitivesIn, topOf } from '../read/tree.ts';
import { roles } from '../roles.ts';
import { INFINITE } from '../scores.ts';
import { type Action, type Cause, type Link, orderActions } from './action.ts';
import { firstAction } from './actions.ts';
import { completion, type Flags, flagsOf } from './flags.ts';
import {
  both,
  type Change,
  type Filter,
  forbid,
  mergeChange,
  onlyAbilities,
  onlyDemands,
  require,
} from './link-effects.ts';
import { Updater } from './updater.ts';
import type { Workbench } from './workbench.ts';

/** Propagates required and impossible actions along the orderings until nothing changes any more. */
export class Propagation {
  readonly #bench: Workbench;
  readonly #queue: Action[] = [];
  readonly #updater: Updater;

  constructor(bench: Workbench) {
    this.#bench = bench;
    this.#updater = new Updater(bench, {
      again: (action) => this.#again(action),
      afterToo: (action) => this.#afterToo(action),
    });
  }

  run(): void {
    for (const action of [...this.#bench.actions]) this.#blockDependents(action);
    for (const action of this.#bench.actions) this.#again(action);
    for (let at = 0; at < this.#queue.length; at += 1) {
      const action = this.#queue[at];
      if (action === undefined) continue;
      action.isQueued = false;
      this.#settle(action);
    }
  }

  #again(action: Action): void {
    if (action.isQueued) return;
    action.isQueued = true;
    this.#queue.push(action);
  }

  #afterToo(action: Action): void {
    for (const link of action.after) this.#again(link.then);
    this.#again(action);
  }

  #settle(then: Action): void {
    const wasOptional = then.isOptional;
    const wasRunnable = then.isRunnable;
    if (then.least > 0) {
      then.runnableBefore = 0;
      then.isRunnable = false;
    }
    let changed = false;
    for (let i = 0; i < then.before.length; i += 1) {
      const link = then.before[i];
      if (link === undefined || link.effects === 0) continue;
      const change = this.#applyLink(link);
      if (change.first) this.#afterToo(link.first);
      if (change.then) changed = true;
    }
    if (then.least > 0) {
      changed = wasOptional !== then.isOptional || wasRunnable !== then.isRunnable;
    }
    if (!changed) return;
    if (wasRunnable && !then.isRunnable) this.#blockDependents(then);
    this.#afterToo(then);
  }

  #applyLink(link: Link): Change {
    const { first, then } = link;
    const thenNode = groupNode(this.#bench, then) ?? then.node;
    if ((link.effects & effects.sameNode) !== 0) {
      const firstNode = groupNode(this.#bench, first) ?? first.node;
      if (firstNode !== undefined && thenNode !== undefined && firstNode !== thenNode) {
        link.effects = 0;
        return { first: false, then: false };
      }
    }
    if ((link.effects & effects.thenCancelsFirst) !== 0 && !then.isOptional) {
      first.isOptional = true;
      if (first.resource !== undefined && first.task === 'reload-agent') {
        this.#bench.of(first.resource).isReloading = false;
      }
    }
    const whole = waitsForWhole(first, then) ? completion(this.#bench, first) : first;
    if (whole !== first) {
      const isNew = orderActions(whole, then, link.effects, link.rule);
      if (isNew) link.effects = 0;
      return { first: false, then: isNew };
    }
    return isIdle(link) ? { first: false, then: false } : this.#applyEffects(link, thenNode);
  }

  #applyEffects(link: Link, thenNode: Node | undefined): Change {
    const { first, then } = link;
    const change: Change = { first: false, then: false };
    const flags = this.#flagsForOrder(first, thenNode);
    const onNode = (link.effects & effects.impliesThenOnNode) !== 0;
    const what = onNode
      ? (link.effects & ~effects.impliesThenOnNode) | effects.impliesThen
      : link.effects;
    const node = onNode ? first.node : then.node;
    const causes = causesOf(link);
    const update = (effect: number, filter: Filter, by: Flags = flags): void => {
      if ((what & effect) === 0 || then.resource === undefined) return;
      const own = { first, then, node, flags: by, filter, what: effect, causes };
      mergeChange(change, this.#updater.update(then.resource, own));
    };
    const demand: Flags = { isOptional: flags.isOptional, isRunnable: false, isMigration: false };
    if ((what & effects.impliesThen) !== 0 && then.resource === undefined) {
      if (!flags.isOptional && then.isOptional) {
        require(then, causes.then);
        change.then = true;
      }
    } else update(effects.impliesThen, onlyDemands, demand);
    update(effects.restart, both);
    if ((what & effects.impliesFirst) !== 0) {
      if (first.resource === undefined) {
        if (!flags.isOptional && first.isRunnable) {
          forbid(first, causes.first);
          change.first = true;
        }
      } else {
        const effect = effects.impliesFirst;
        const own = { first, then, node, flags, filter: onlyDemands, what: effect, causes };
        mergeChange(change, this.#updater.update(first.resource, own));
      }
    }
    update(effects.impliesFirstIfPromoted, onlyDemands, demand);
    if ((what & effects.requiresAny) !== 0) countRunnable(then, flags, change);
    if ((what & effects.blocksThen) !== 0 && then.resource === undefined) {
      if (!flags.isRunnable && then.isRunnable) {
        forbid(then, causes.then);
        change.then = true;
      }
    } else update(effects.blocksThen, onlyAbilities);
    update(effects.impliesFirstMigratable, onlyDemands);
    update(effects.unpseudoThen, onlyDemands);
    update(effects.ordered, onlyAbilities);
    update(effects.asymmetric, onlyAbilities);
    if ((what & (effects.impliesThen | effects.impliesFirst | effects.restart)) !== 0) {
      this.#blockAfterStuckStop(first, then, causes.then, change);
    }
    return change;
  }

  #flagsForOrder(action: Action, node: Node | undefined): Flags {
    if (action.resource === undefined) return action;
    const general = flagsOf(this.#bench, action, undefined);
    if (node === undefined || action.resource.kind !== 'clone') return general;
    const here = flagsOf(this.#bench, action, node);
    return { ...here, isRunnable: general.isRunnable };
  }

  #blockAfterStuckStop(first: Action, then: Action, cause: Cause, change: Change): void {
    const { resource } = first;
    if (resource === undefined || first.task !== 'stop' || first.isRunnable) return;
    if (this.#bench.isManaged(resource) || !this.#bench.isBlocked(resource)) return;
    if (!then.isRunnable) return;
    forbid(then, cause);
    change.then = true;
  }

  /** A resource that must run with one that cannot start cannot start either. */
  #blockDependents(action: Action): void {
    if (action.isRunnable || action.resource === undefined) return;
    if (action.task !== 'start' && action.task !== 'promote') return;
    const top = topOf(action.resource, true);
    for (const colocation of this.#unmetColocations(action.resource, action.task)) {
      if (colocation.score < INFINITE) continue;
      // A rule about a role that the primary never has does not place the dependent, and does not stop it.
      if (colocation.primaryRole >= roles.unpromoted && !hasRoles(top)) continue;
      if (action.task !== 'start' && colocation.primaryRole !== roles.promoted) continue;
      const task = colocation.dependentRole === roles.promoted ? 'promote' : 'start';
      this.#block(colocation.dependent, task, { kind: 'colocation', colocation, by: action });
    }
  }

  /** Pacemaker looks only at the colocations with a whole unit, and starts the dependent of a member of a group alone. */
  #unmetColocations(resource: Resource, task: string): readonly Colocation[] {
    const {
      assignment: { colocations },
      cluster,
    } = this.#bench;
    const top = topOf(resource, true);
    const isBlocked = (part: Resource): boolean =>
      firstAction(this.#bench, part, task)?.isRunnable === false;
    const withWhole = top.children.every(isBlocked) ? colocations.withThis(top) : [];
    if (cluster.input.placing === undefined || top.kind !== 'group') return withWhole;
    const withMembers = primitivesIn(resource)
      .filter(isBlocked)
      .flatMap((member) => colocations.own(member, 'withThis'));
    return [...withWhole, ...withMembers.filter(({ dependent }) => topOf(dependent) !== top)];
  }

  #block(resource: Resource, task: string, cause: Cause): void {
    for (const action of this.#bench.of(resource).actions) {
      if (action.task !== task || !action.isRunnable) continue;
      forbid(action, cause);
      this.#blockDependents(action);
      this.#afterToo(action);
    }
    for (const child of resource.children) this.#block(child, task, cause);
  }
}

function hasRoles(unit: Resource): boolean {
  return unit.settings.isPromotable || unit.children.some(hasRoles);
}

export function causesOf(link: Link): { readonly first: Cause; readonly then: Cause } {
  return {
    first: { kind: 'link', link, by: link.then },
    then: { kind: 'link', link, by: link.first },
  };
}

const structural: number =
  effects.requiresAny | effects.impliesFirstMigratable | effects.unpseudoThen;

/** Whether an ordering has no effect because nothing happens to its two primitives. */
function isIdle({ first, then, effects: what }: Link): boolean {
  if (!first.isOptional || !first.isRunnable || !then.isOptional || !then.isRunnable) return false;
  if ((what & structural) !== 0) return false;
  if (first.resource !== undefined && first.resource.kind !== 'primitive') return false;
  return then.resource === undefined || then.resource.kind === 'primitive';
}

/** Whether the first action is that of a unit to which the second does not belong. */
function waitsForWhole({ resource: first }: Action, { resource: then }: Action): boolean {
  if (first === undefined || then === undefined || first === then) return false;
  if (first.kind === 'primitive') return false;
  for (let up = then.parent; up !== undefined; up = up.parent) if (up === first) return false;
  return true;
}

function groupNode(bench: Workbench, { resource, task }: Action): Node | undefined {
  if (resource?.kind !== 'group' || task !== 'start') return undefined;
  return soleLocation(bench, resource, false);
}

function countRunnable(then: Action, flags: Flags, change: Change): void {
  if (then.resource !== undefined || !flags.isRunnable) return;
  then.runnableBefore += 1;
  if (then.runnableBefore >= then.least && !then.isRunnable) {
    then.isRunnable = true;
    then.obstacle = undefined;
    change.then = true;
  }
}
