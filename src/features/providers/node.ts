import { canonicalJson } from '../../base/canonical-json.ts';
import { earliest, type Instant } from '../../base/instant.ts';
import { assume } from '../../core/node/alone/interim-state.ts';
import type { NodeContext } from '../../core/node/context.ts';
import type { FeatureNode, PartAround } from '../../core/node/feature-node.ts';
import type { NodePart } from '../../core/node/node-part.ts';
import type { ClusterState } from '../../core/store/cluster-state.ts';
import type { ResourceId } from '../../model/ids.ts';
import { ACCESS_LEVEL } from '../../model/levels.ts';
import type { PortAnswer } from '../../model/port-protocol.ts';
import { assignedAddresses } from './model/assigned-addresses.ts';
import { providerProtocol, type Target } from './model/protocol.ts';
import { ACCESS_ATTRIBUTE, accessItem, type NodeFinding } from './model.ts';
import { addressReports } from './node/address-reports.ts';
import { Assigner, type AssignerInput, type Duty } from './node/assigner.ts';
import { ownDuties } from './node/own-duties.ts';
import { findingKey, isKnown, providers } from './state.ts';

export const featureNode: FeatureNode = {
  part: (around) => new ProviderWork(around),
  report({ state }, assumed) {
    const providerAddresses = addressReports(assumed ?? state);
    return providerAddresses.length === 0 ? {} : { providerAddresses };
  },
};

interface Work {
  readonly assigner: Assigner;
  readonly target: Target;
  readonly duty: Duty;
}

/**
 * The calls of this node to the providers of addresses. They follow the start of an address and are no part of it, so an API that
 * fails stops nothing. Findings go to the log; while the node continues without a quorum, to the state that it assumes.
 */
class ProviderWork implements NodePart {
  readonly #around: Pick<PartAround, 'proposals' | 'assumed' | 'attributes'>;
  #works = new Map<ResourceId, Work>();
  /** The text of each finding that is on its way to the log. */
  readonly #proposed = new Map<ResourceId, string>();
  #followed: readonly unknown[] = [];
  #view: NodeContext['view'];
  #members = '';
  /** The reports of other nodes about calls that fail. */
  #failing: ReadonlySet<string> = new Set();
  #lastId = 0;

  constructor(around: Pick<PartAround, 'proposals' | 'assumed' | 'attributes'>) {
    this.#around = around;
  }

  deadline(): Instant | undefined {
    let first: Instant | undefined;
    for (const { assigner } of this.#works.values()) first = earliest(first, assigner.deadline());
    return first;
  }

  wake(context: NodeContext): void {
    for (const work of this.#works.values()) this.#step(work, { kind: 'wake' }, context);
    this.#reportAccess(context);
  }

  answered(input: PortAnswer, context: NodeContext): void {
    const got = providerProtocol.answerIn(input);
    const work = got && this.#works.get(got.resource);
    if (got === undefined || work === undefined) return;
    this.#step(work, { kind: 'answer', id: got.id, answer: got.answer }, context);
    this.#reportAccess(context);
  }

  advance(context: NodeContext): void {
    const state = this.#around.assumed() ?? context.state;
    if (this.#works.size + assignedAddresses(state.config).length === 0) return;
    const basis = [state, state.index];
    const isNew = basis.some((item, at) => item !== this.#followed[at]);
    if (!isNew && context.view === this.#view) return;
    this.#followed = basis;
    this.#view = context.view;
    if (isNew) this.#follow(state, context);
    const members = membersText(state, context);
    if (members === this.#members) return;
    this.#members = members;
    for (const work of this.#works.values()) this.#step(work, { kind: 'members-changed' }, context);
  }

  /** What was found out with other parameters, or for another server, does not count. */
  #follow(state: ClusterState, context: NodeContext): void {
    const before = this.#works;
    const nextId = (): number => {
      this.#lastId += 1;
      return this.#lastId;
    };
    this.#works = new Map(
      ownDuties(state, context).map(({ target, duty }) => {
        const known = before.get(target.resource);
        const isSame = known !== undefined && canonicalJson(known.target) === canonicalJson(target);
        const assigner = isSame ? known.assigner : new Assigner(nextId);
        return [target.resource, { assigner, target, duty }];
      }),
    );
    for (const resource of before.keys()) if (!this.#works.has(resource)) this.#drop(resource);
    for (const work of this.#works.values()) {
      this.#step(work, { kind: 'duty', duty: work.duty }, context);
    }
    this.#reportAccess(context);
    const failing = failingPeers(state, context);
    const isNews = !failing.isSubsetOf(this.#failing);
    this.#failing = failing;
    if (!isNews) return;
    for (const work of this.#works.values()) this.#step(work, { kind: 'peer-fails' }, context);
  }

  #reportAccess(context: NodeContext): void {
    const { state, self, incarnation } = context;
    const member = state.member(self);
    const isMember = member?.presence === 'joined' && member.incarnation === incarnation;
    if (!isMember || state.level < ACCESS_LEVEL) return;
    const items = [...this.#works.values()].flatMap((work) => {
      const { access } = work.assigner;
      if (access === undefined) return [];
      // A new agent knows only from the log that clients are served.
      const isServed = findingOf(work, state, context).destination.kind === 'here';
      return accessItem(work.target.parameters, isServed ? 'unsteady' : access);
    });
    this.#around.attributes.setOwn(ACCESS_ATTRIBUTE, items.join() || undefined, context);
  }

  #step(work: Work, input: AssignerInput, context: NodeContext): void {
    for (const effect of work.assigner.step(input, context.now)) {
      context.emit(providerProtocol.call({ ...effect, target: work.target }));
    }
    const state = this.#around.assumed() ?? context.state;
    const command = findingOf(work, state, context);
    const { resource } = command;
    const isLogged = ({ sections }: ClusterState): boolean =>
      isKnown(sections.of(providers), command);
    const text = canonicalJson(command);
    if (this.#proposed.get(resource) !== text || state !== context.state) this.#drop(resource);
    if (isLogged(state)) return;
    const entry = { kind: 'section', section: providers.name, command, by: context.self } as const;
    if (state !== context.state) return void assume(state, entry, context);
    this.#proposed.set(resource, text);
    const dated = { ...entry, atMs: context.wallMs };
    this.#around.proposals.add(proposalKey(resource), dated, isLogged, context.now);
  }

  #drop(resource: ResourceId): void {
    if (this.#proposed.delete(resource)) this.#around.proposals.drop(proposalKey(resource));
  }
}

function failingPeers(state: ClusterState, { self }: NodeContext): ReadonlySet<string> {
  return new Set(
    state.members().flatMap(({ node, attributes }) => {
      const report = attributes?.[ACCESS_ATTRIBUTE];
      return report === undefined || node === self ? [] : `${node} ${report}`;
    }),
  );
}

function proposalKey(resource: ResourceId): string {
  return `provider ${resource}`;
}

/** Until its first read, a new agent leaves in the log where the former one has seen the address. */
function findingOf(
  { assigner, target: { resource }, duty: { kind, assignment } }: Work,
  state: ClusterState,
  { self: node }: NodeContext,
): NodeFinding {
  const { finding } = assigner;
  const own = { ...finding, resource, node, assignment };
  if (kind === 'standby') return { ...own, destination: { kind: 'unknown' } };
  const logged = state.sections.of(providers).get(findingKey(resource, node))?.finding;
  const isKept = finding.destination.kind === 'unknown' && logged?.assignment === assignment;
  return isKept ? { ...own, destination: logged.destination } : own;
}

/** Differs when a node comes or goes, also without a quorum. */
function membersText(state: ClusterState, { view }: NodeContext): string {
  const heard = view?.peers.filter((peer) => peer.heard).map(({ node }) => node);
  const members = state.members().map(({ incarnation, presence }) => `${incarnation} ${presence}`);
  return `${heard} ${members}`;
}
