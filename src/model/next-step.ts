import { endsByItself, repairCommand } from './agents/known-agents.ts';
import { causeKindOf, causeKinds, inCauseOrder } from './cause-order.ts';
import { INFINITY_SCORE } from './config.ts';
import { settingOfRule } from './feature-model.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from './ids.ts';
import { awaitedNodes } from './next-try.ts';
import type { Reason, ReasonOf } from './reason.ts';

export interface NextStep {
  readonly command: string;
  /** `fix` ends the cause. `look` shows more about it; ending it takes a person, or another command. */
  readonly kind: 'fix' | 'look';
}

type Step = NextStep | undefined;
type Steps = {
  readonly [R in Reason['rule']]: (reason: ReasonOf<R>, resource: ResourceId) => Step;
};

const fix = (words: string): Step => ({ command: `holdfast ${words}`, kind: 'fix' });
const look = (words: string): Step => ({ command: `holdfast ${words}`, kind: 'look' });
const none = (): Step => undefined;
const cleanup = ({ instance }: { readonly instance: InstanceId }): Step =>
  fix(`resource cleanup ${primitiveOf(instance)}`);
const cleanupNamed = (reason: { readonly resource: ResourceId }): Step =>
  fix(`resource cleanup ${reason.resource}`);
const nodeStatus = ({ node }: { readonly node: string }): Step => look(`status ${node}`);
const online = ({ node }: { readonly node: string }): Step => fix(`node online ${node}`);
/** An operator must check the node before confirming that it is off: that command is not for pasting. */
const fenceStatus = (): Step => look('fence status');
const showConfig = (): Step => look('config show');
const deleteRule = ({ id }: { readonly id: string }, resource: ResourceId): Step =>
  settingOfRule(id, resource) === undefined ? fix(`rule delete ${id}`) : showConfig();

/** The command that would end a cause, or show more about it; undefined where nothing is to be done. */
export function nextStep(reason: Reason, resource: ResourceId): NextStep | undefined {
  // One entry for each rule, for reasons of that rule. Only a newer leader may know more of them.
  const step = steps[reason.rule] as ((reason: Reason, resource: ResourceId) => Step) | undefined;
  return step?.(reason, resource);
}

const steps: Steps = {
  'no-quorum': () => look('quorum status'),

  'waits-for-lost-node': (reason) => (reason.needsProof ? fenceStatus() : nodeStatus(reason)),
  'needs-fencing': fenceStatus,
  'cannot-be-fenced': fenceStatus,
  'needs-unfencing': fenceStatus,
  'fence-asked': fenceStatus,
  'failure-fences': fenceStatus,

  'cluster-maintenance': () => fix('maintenance off'),
  'node-standby': online,
  'node-maintenance': online,
  'node-leaving': nodeStatus,
  'node-behind': nodeStatus,
  'node-unsteady': ({ node }) => fix(`resource cleanup --node ${node}`),
  'node-left': nodeStatus,
  'node-lost': nodeStatus,
  'node-health': nodeStatus,
  'not-connected': nodeStatus,
  unanswered: ({ resource, isClosed }) => look(isClosed ? 'status' : `logs --resource=${resource}`),
  'not-ready': nodeStatus,
  'return-after': nodeStatus,
  disruption: () => look('status'),
  'not-joined': nodeStatus,
  'remote-offline': ({ connection }) => look(`why ${connection}`),
  witness: nodeStatus,
  ticket: ({ ticket, elsewhere }) =>
    elsewhere ? look('site status') : fix(`ticket grant ${ticket}`),
  'shutdown-lock': ({ resource }) => fix(`resource cleanup ${resource}`),

  'stop-all': () => fix('set stop-all=false'),
  'intended-stop': ({ resource }) => fix(`resource start ${resource}`),
  'intended-role': showConfig,
  'resource-maintenance': ({ resource }) => fix(`resource maintenance ${resource} --off`),
  unmanaged: ({ resource }) => fix(`resource manage ${resource}`),
  removed: none,

  location: (reason, resource) => (reason.score < 0 ? locationStep(reason, resource) : undefined),
  'data-elsewhere': ({ resource }) => look(`resource data ${resource}`),
  'not-allowed': showConfig,
  'not-searched': deleteRule,
  'clone-limit': showConfig,
  'copy-awaited': ({ nodes: [node] }) => (node ? nodeStatus({ node }) : look('node list')),
  'copies-per-node': showConfig,
  'promoted-limit': showConfig,
  'runs-everywhere': none,

  // Only the recovery ends this state; a cleanup does not.
  failed: ({ instance, node, text }) =>
    repair(primitiveOf(instance), node, text) ?? look(`logs --resource=${primitiveOf(instance)}`),
  'too-many-failures': ({ resource, node, last }) => afterFailure(resource, node, last?.text),
  'backs-off': ({ resource, node, last }) => afterFailure(resource, node, last?.text),
  blocked: cleanup,
  'failure-blocks': cleanup,
  'failure-stops': cleanup,
  'failure-standby': cleanup,
  'active-twice': none,
  unusable: cleanupNamed,
  'not-promotable': none,
  'data-unchosen': () => look('status'),
  'files-outdated': ({ resource }) => fix(`resource set ${resource} files.allow-outdated=true`),
  'no-copy': () => look('status'),
  'data-moving': () => look('status'),
  'no-fit-replica': () => look('status'),
  'data-outdated': () => look('status'),
  'stopped-by-hand': ({ instance }) => look(`why ${primitiveOf(instance)}`),
  unfit: (_, resource) => look(`why ${resource} --all-nodes`),

  colocation: colocationStep,
  group: ({ waitsFor }) => look(`why ${waitsFor}`),
  'warm-standby': ({ member }) => look(`why ${member}`),
  order: ({ first }) => look(`why ${first}`),
  'no-rest': () => look('rule list'),
  'order-cycle': ({ resource }) => look(`rule list ${resource}`),
  serialized: ({ first, then }, resource) => look(`why ${resource === first ? then : first}`),
  'waits-for': ({ first, because }) =>
    (because && nextStep(because, first)) ?? look(`why ${first}`),
  'waits-for-behind-node': nodeStatus,
  'waits-for-former-name': nodeStatus,
  'waits-for-probe': none,
  'not-probed': none,
  'probe-again': none,
  capacity: ({ resource }) => look(`why ${resource} --all-nodes`),

  'copy-replaced': none,
  'new-member': none,
  'should-run': none,
  'restart-asked': none,
  update: none,
  'moved-by-hand': none,
  'config-changed': none,
  balance: none,
  stickiness: none,
  promotion: none,
  migrates: none,
  'better-node': ({ because }, resource) => because && nextStep(because, resource),
  'no-node': ({ refusals }, resource) => {
    const [first] = easiestNode(refusals, resource)?.causes ?? [];
    const step = first === undefined ? look('node list') : nextStep(first, resource);
    const data = refusals.find(({ because }) => because.rule === 'data-elsewhere')?.because;
    const isAwaited = data !== undefined && awaitedNodes(refusals).length > 0;
    return isAwaited ? nextStep(data, resource) : step;
  },
};

/** A cleanup only repeats a start that needs new data. */
function afterFailure(resource: ResourceId, node: NodeId, text = ''): Step {
  if (endsByItself(text)) return look(`logs --resource=${resource}`);
  return repair(resource, node, text) ?? cleanupNamed({ resource });
}

function repair(resource: ResourceId, node: NodeId, text: string): Step {
  const command = repairCommand(text, resource, node);
  return command === undefined ? undefined : { command, kind: 'fix' };
}

/** A rule with a condition does what it was written for: the cause is an attribute of the node, or the time. */
function locationStep(reason: ReasonOf<'location'>, resource: ResourceId): Step {
  const { condition, node } = reason;
  if (condition === undefined) return deleteRule(reason, resource);
  return /\bdate (?:from|until|in) |#/.test(condition)
    ? look('rule list')
    : look(`attribute list ${node}`);
}

/** Apart: without the rule it could run. With another one: that one has its own story. */
function colocationStep(reason: ReasonOf<'colocation'>, resource: ResourceId): Step {
  if (reason.score <= -INFINITY_SCORE) return fix(`rule delete ${reason.id}`);
  return look(`why ${resource === reason.dependent ? reason.primary : reason.dependent}`);
}

/** A node, and all that keeps a resource from it, in the fixed order of causes. */
export interface BarredNode {
  readonly node: NodeId;
  readonly causes: readonly Reason[];
}

/** The reasons that exclude each node, in the order in which the nodes appear. */
export function barredNodes(refusals: ReasonOf<'no-node'>['refusals']): readonly BarredNode[] {
  const nodes = [...new Set(refusals.map((refusal) => refusal.node))];
  return nodes.map((node) => {
    const own = refusals.filter((refusal) => refusal.node === node);
    return { node, causes: inCauseOrder(own.map((refusal) => refusal.because)) };
  });
}

/** Of nodes that are all out of the question, the one that a person can free with the fewest commands. */
export function easiestNode(
  refusals: ReasonOf<'no-node'>['refusals'],
  resource: ResourceId,
): BarredNode | undefined {
  const rank = ({ causes }: BarredNode): readonly number[] => {
    const stuck = causes.filter((cause) => nextStep(cause, resource)?.kind !== 'fix').length;
    const first = causes[0];
    const kind = first === undefined ? 'quorum' : causeKindOf(first);
    // A rule was written for a reason, such as data that only some nodes have: to delete it comes last.
    return [stuck, causes.length, kind === 'ban' ? causeKinds.length : causeKinds.indexOf(kind)];
  };
  return barredNodes(refusals)
    .map((barred) => ({ barred, rank: rank(barred) }))
    .sort((a, b) => compareRanks(a.rank, b.rank))[0]?.barred;
}

/** The sort is stable: equal ranks keep their order. */
function compareRanks(a: readonly number[], b: readonly number[]): number {
  for (const [index, value] of a.entries()) {
    const difference = value - (b[index] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
