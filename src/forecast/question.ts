import { didYouMean } from '../base/nearest-word.ts';
import type { Command } from '../model/command.ts';
import { type ClusterConfig, defaultNode } from '../model/config.ts';
import { completed } from '../model/feature-model.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../model/ids.ts';
import { allPrimitives, resourceById, resourceContains } from '../model/resources/resources.ts';
import type { MemberStatus } from '../model/status.ts';
import type { DryRun, Unstamped } from './dry-run.ts';
import { QuestionError } from './question-error.ts';

/** What is assumed before the cluster decides; all of it happens at the same time. */
export interface Question {
  /** A configuration in place of the present one. */
  readonly config: ClusterConfig | undefined;
  /** Nodes that lose their power. */
  readonly fail: readonly NodeId[];
  /** Resources that fail: where they run, or on one node. */
  readonly failResources: readonly {
    readonly resource: ResourceId;
    readonly node: NodeId | undefined;
  }[];
  readonly standby: readonly NodeId[];
  readonly tickets: readonly { readonly ticket: string; readonly granted: boolean }[];
  /** Wall-clock time, ms since 1970; undefined: that of the state. */
  readonly atMs: number | undefined;
  /** Additional commands that the log would get. */
  readonly commands?: readonly Unstamped<Command>[];
}

/** Without an assumption: the pending actions. */
export const noQuestion: Question = {
  config: undefined,
  fail: [],
  failResources: [],
  standby: [],
  tickets: [],
  atMs: undefined,
};

/** Makes it so. Throws a `QuestionError` where that cannot be. */
export function askAll(question: Question, dryRun: DryRun): void {
  if (question.config !== undefined) configure(dryRun, question.config);
  if (question.standby.length > 0) standby(dryRun, question.standby);
  for (const { ticket, granted } of question.tickets) {
    checkTicket(dryRun, ticket);
    dryRun.apply({ kind: 'ticket', ticket, granted, standby: false, by: 'simulate' });
  }
  for (const { resource, node } of question.failResources) failResource(dryRun, resource, node);
  for (const command of question.commands ?? []) apply(dryRun, command);
  for (const node of question.fail) failNode(dryRun, node);
}

/** Whether it changes anything. Throws what a live cluster would refuse it with. */
export function apply(dryRun: DryRun, command: Unstamped<Command>): boolean {
  if (command.kind === 'ticket') checkTicket(dryRun, command.ticket);
  const outcome = dryRun.apply(command);
  if (outcome.kind === 'applied') return outcome.changed;
  throw new QuestionError(outcome.code === 'stale' ? 'conflict' : outcome.code, outcome.message);
}

function configure(dryRun: DryRun, config: ClusterConfig): void {
  dryRun.apply({
    kind: 'configure',
    config: completed(config, dryRun.state.facts()),
    ifVersion: dryRun.state.configVersion,
    source: undefined,
    by: 'simulate',
    what: 'simulate',
  });
}

function standby(dryRun: DryRun, names: readonly NodeId[]): void {
  const { config } = dryRun;
  const nodes = { ...config.nodes };
  for (const name of names) {
    const { node } = memberOf(dryRun, name);
    const before = Object.hasOwn(nodes, node) ? nodes[node] : undefined;
    nodes[node] = { ...(before ?? defaultNode), standby: true };
  }
  configure(dryRun, { ...config, nodes });
}

function failNode(dryRun: DryRun, name: NodeId): void {
  const { node, incarnation, presence } = memberOf(dryRun, name);
  if (presence !== 'joined') {
    const message = `${node} is no working member now (${presence}), so it cannot fail`;
    throw new QuestionError('bad-request', message, 'holdfast node list');
  }
  dryRun.apply({ kind: 'lost', node, incarnation });
}

function failResource(dryRun: DryRun, resource: ResourceId, node: NodeId | undefined): void {
  const { config } = dryRun;
  if (resourceById(config, resource) === undefined) {
    const known = new Set([...config.resources, ...allPrimitives(config)].map(({ id }) => id));
    throw unknown('resource', resource, [...known]);
  }
  if (node !== undefined) memberOf(dryRun, node);
  const running = dryRun.state.facts().instances.filter((status) => {
    return (
      status.role !== 'stopped' &&
      (node === undefined || status.node === node) &&
      resourceContains(config, resource, primitiveOf(status.instance))
    );
  });
  if (running.length === 0) {
    const message =
      node === undefined
        ? `${resource} runs nowhere, so it cannot fail`
        : `${resource} does not run on ${node}, so it cannot fail there`;
    throw new QuestionError('bad-request', message, `holdfast why ${resource}`);
  }
  for (const status of running) {
    const incarnation = dryRun.state.member(status.node)?.incarnation;
    if (incarnation === undefined || status.assignment === undefined) continue;
    dryRun.apply({
      kind: 'failure',
      node: status.node,
      incarnation,
      instance: status.instance,
      assignment: status.assignment,
      action: 'monitor',
      exitCode: 1,
      reason: 'assumed',
    });
  }
}

/** A rule names it, or it was granted or revoked before. */
function checkTicket(dryRun: DryRun, name: string): void {
  const { config, status } = dryRun.input();
  const ofRules = config.rules.flatMap((rule) => (rule.kind === 'ticket' ? [rule.ticket] : []));
  const known = new Set([...ofRules, ...(status.tickets ?? []).map(({ ticket }) => ticket)]);
  if (!known.has(name)) throw unknown('ticket', name, [...known]);
}

function memberOf(dryRun: DryRun, node: NodeId): MemberStatus {
  const member = dryRun.state.member(node);
  if (member !== undefined) return member;
  throw unknown(
    'node',
    node,
    dryRun.state.members().map((item) => item.node),
  );
}

function unknown(what: string, name: string, known: readonly string[]): QuestionError {
  const others = known.length === 0 ? undefined : `there are: ${known.slice(0, 12).join(', ')}`;
  const hint = didYouMean(name, known) ?? others;
  return new QuestionError('not-found', `there is no ${what} '${name}'`, hint);
}
