import type { StatusReport } from '../../api/requests.ts';
import { type ResourceView, resourceViews } from '../../api/view/resource-view.ts';
import { hasCurrentView } from '../has-current-view.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { UserError } from '../user-error.ts';

/** A question that is answered with yes or no: `web running on alpha`. */
export interface ResourceQuestion {
  readonly resource: string;
  readonly state: AskedState;
  readonly node: string | undefined;
}

type AskedState = (typeof askedStates)[number];

export const askedStates = [
  'running',
  'promoted',
  'starting',
  'stopping',
  'stopped',
  'failed',
  'blocked',
  'unknown',
  'managed',
  'unmanaged',
] as const;

/** States of a place, not of the resource as a whole. */
const placed: readonly AskedState[] = ['running', 'promoted'];

/** `RESOURCE STATE [on NODE]` */
export function parseQuestion(
  words: readonly string[],
  command: 'query' | 'wait',
): ResourceQuestion {
  const [resource, word, ...rest] = words;
  const usage = `holdfast ${command} web running on alpha`;
  if (resource === undefined || word === undefined) {
    throw new UserError('bad-request', 'a resource and a state are required', usage);
  }
  const state = askedStates.find((item) => item === word);
  if (state === undefined) {
    const message = `'${word}' is not a state of a resource`;
    throw new UserError('bad-request', message, `one of ${askedStates.join(', ')}`);
  }
  const places = rest[0] === 'on' ? rest.slice(1) : rest;
  const [node, more] = places;
  if (more !== undefined || (rest[0] === 'on' && node === undefined)) {
    throw new UserError('bad-request', `'${rest.join(' ')}' is not a node`, usage);
  }
  if (node !== undefined && !placed.includes(state)) {
    const message = `${state} is a state of the whole resource, not of a node`;
    throw new UserError(
      'bad-request',
      message,
      `holdfast ${command} ${resource} running on ${node}`,
    );
  }
  return { resource, state, node };
}

/**
 * Whether the resource is in the state. Throws if the name is unknown (a typing error must not mean `stopped`), or if
 * the node does not know.
 */
export function answerQuestion(status: StatusReport, question: ResourceQuestion): boolean {
  const views = resourceViews(status);
  const known = views.map(({ name }) => name);
  checkKnown('resource', question.resource, known);
  if (question.node !== undefined) checkKnown('node', question.node, nodeNames(status));
  const isOfItself = question.node === status.self;
  const isSure =
    isOfItself && hasCurrentView(status, question.resource, question.state === 'promoted');
  if (!status.lease.standing && !isSure) {
    const message = `${status.self} has no lease: its view of the cluster may be out of date`;
    throw new UserError('unavailable', message, 'run the command on another node');
  }
  const view = views.find(({ name }) => name === question.resource);
  return view !== undefined && isSo(view, question);
}

function isSo(view: ResourceView, { state, node }: ResourceQuestion): boolean {
  const isIn = (nodes: readonly string[]) =>
    node === undefined ? nodes.length > 0 : nodes.includes(node);
  switch (state) {
    case 'managed':
      return view.managed;
    case 'unmanaged':
      return !view.managed;
    case 'promoted':
      return isIn(view.promoted);
    case 'running':
      return view.state === 'running' && isIn(view.nodes);
    default:
      return view.state === state;
  }
}

/** `web is running on alpha`, or that it is not. */
export function questionText({ resource, state, node }: ResourceQuestion, isTrue: boolean): string {
  return `${resource} is ${isTrue ? '' : 'not '}${state}${node === undefined ? '' : ` on ${node}`}`;
}
