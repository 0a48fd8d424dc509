import { isOpen } from '../assign/rows.ts';
import { effects } from '../constrain/constraints.ts';
import type { Node, Resource } from '../read/cluster.ts';
import { NodeSet } from '../read/node-set.ts';
import { isGuest, topOf } from '../read/tree.ts';
import { roles } from '../roles.ts';
import { isTrue } from '../texts.ts';
import { actionFor, taskOf, tieTasks } from './actions.ts';
import { orderAfterUnfencing, waitsForUnfencing } from './fencing.ts';
import type { Workbench } from './workbench.ts';

/** Creates probes for resources and nodes whose state is unknown. */
export function createProbes(bench: Workbench): void {
  const { cluster } = bench;
  if (!cluster.options.probes) return;
  const nodes = cluster.nodes.filter((node) => isProbed(bench, node));
  const prober = new Prober(bench, nodes);
  for (const resource of cluster.resources) prober.look(resource);
}

function isProbed(bench: Workbench, node: Node): boolean {
  if (!bench.isOnline(node)) return false;
  if (bench.isUnclean(node) || node.isDiscoveryOff || node.kind === 'ping') {
    if (!node.isExclusive) return false;
  }
  const probed = node.attributes.get('#probed');
  return probed === undefined || isTrue(probed);
}

class Prober {
  readonly #bench: Workbench;
  readonly #nodes: readonly Node[];
  readonly #all = new NodeSet();

  constructor(bench: Workbench, nodes: readonly Node[]) {
    this.#bench = bench;
    this.#nodes = nodes;
    for (const node of nodes) this.#all.add(node);
  }

  look(resource: Resource): void {
    if (resource.kind === 'clone' && !resource.settings.isUnique) {
      this.#lookForAny(resource);
      return;
    }
    if (resource.children.length > 0) {
      for (const child of this.#bench.childrenOf(resource)) this.look(child);
      return;
    }
    if (!resource.knownOn.covers(this.#all)) this.#lookFor(resource, this.#nodes);
  }

  /** For an anonymous clone, only the instance that will run on the node is probed. */
  #lookForAny(clone: Resource): void {
    const known = new NodeSet();
    addKnown(clone, known);
    if (known.covers(this.#all)) return;
    const instances = this.#bench.childrenOf(clone);
    const placed = new Map<Node, Resource>();
    for (const instance of instances) {
      const nextNode = this.#bench.nextNodeOf(instance);
      if (nextNode !== undefined && !placed.has(nextNode)) placed.set(nextNode, instance);
    }
    for (const node of this.#nodes) {
      const instance = placed.get(node) ?? instances[0];
      if (!known.has(node) && instance !== undefined) this.#lookOn(instance, node);
    }
  }

  #lookOn(resource: Resource, node: Node): void {
    if (resource.children.length > 0) {
      for (const child of resource.children) this.#lookOn(child, node);
    } else this.#lookFor(resource, [node]);
  }

  #lookFor(resource: Resource, nodes: readonly Node[]): void {
    if (resource.isRemoved) return;
    const isPlain = !waitsForUnfencing(this.#bench, resource);
    const plain: Node[] = [];
    for (const node of nodes) {
      if (!this.#isWanted(resource, node)) continue;
      if (isPlain && node.kind === 'member' && !node.isPending) plain.push(node);
      else probeWithCare(this.#bench, resource, node);
    }
    if (plain.length === 0) return;
    const unit = unitOf(this.#bench, resource);
    const same = this.#bench.probes.get(unit);
    if (same === undefined) this.#bench.probes.set(unit, [{ resource, nodes: plain }]);
    else same.push({ resource, nodes: plain });
  }

  #isWanted(resource: Resource, node: Node): boolean {
    if (resource.knownOn.has(node)) return false;
    if (node.kind === 'remote' && !isWantedFar(resource, node)) return false;
    if (resource.container !== undefined && !resource.isConnection) return false;
    if (resource.bundlePart === 'child' && !node.isExclusive) return false;
    const { discovery } = this.#bench.assignment.constraints;
    if (node.isExclusive && !isOpen(this.#bench.rowOf(resource), node)) return false;
    const mark = discovery.of(resource, node);
    if (mark === 'never') return false;
    if (discovery.exclusiveRule(resource) !== undefined && mark !== 'exclusive') return false;
    return !isGuest(node) || this.#isGuestUp(node);
  }

  #isGuestUp(node: Node): boolean {
    const guest = node.connection?.container && this.#bench.of(node.connection.container);
    if (guest === undefined || guest.role === roles.stopped) return false;
    return guest.nextRole !== roles.stopped && !guest.isFailed;
  }
}

function isWantedFar(resource: Resource, node: Node): boolean {
  if (resource.isFenceDevice || resource.isConnection) return false;
  if (resource.bundlePart === 'container') return false;
  return !isGuest(node) || !resource.fillers.some((filler) => filler.isConnection);
}

function addKnown(resource: Resource, known: NodeSet): void {
  if (resource.children.length === 0) known.addAll(resource.knownOn);
  for (const child of resource.children) addKnown(child, known);
}

/** The resource that waits for the probe: for a clone, the whole clone. */
function unitOf(bench: Workbench, resource: Resource): Resource {
  const top = topOf(resource, true);
  const isAlone = resource.isFenceDevice && bench.cluster.usesUnfencing;
  return isAlone || top.kind !== 'clone' ? resource : top;
}

/** A probe that itself depends on something: a connection, an unfencing, a node that is not ready. */
function probeWithCare(bench: Workbench, resource: Resource, node: Node): void {
  const action = actionFor(bench, resource, 'monitor', node, false);
  orderAfterUnfencing(bench, resource, node, action, effects.ordered);
  const unit = unitOf(bench, resource);
  const isBlocking = !action.isRunnable && unit.runningOn.length === 0;
  const what = effects.ordered | (isBlocking ? effects.blocksThen : 0);
  tieTasks(bench, action, taskOf(unit, 'start'), what);
  if (action.isRunnable || isBlocking || unit.kind !== 'clone') return;
  // Running copies stay. No further one starts, because the node that cannot be probed may have one too.
  for (const copy of unit.children.filter(({ runningOn }) => runningOn.length === 0)) {
    tieTasks(bench, action, taskOf(copy, 'start'), effects.ordered | effects.blocksThen);
  }
}
