import { primitiveOf } from '../ids.ts';
import { lackNotices } from '../readiness/lacks.ts';
import { counted, listText, reasonText } from '../reason-text.ts';
import { refusalText } from '../standing/harm.ts';
import type { Failure } from '../status.ts';
import { shownFailure } from '../stored-texts.ts';
import type {
  TurnPhase,
  UpdateHappening,
  UpdateProgress,
  UpdateStatus,
  UpdateWait,
} from './update-status.ts';

/** More nodes than these are counted only. */
const NODES_MAX = 6;

export function harmText({ instance, node, action, reason }: Failure): string {
  const verb = action === 'exit' ? 'died' : action === 'monitor' ? 'failed' : `failed to ${action}`;
  return `${primitiveOf(instance)} ${verb} on ${node}: ${shownFailure(reason)}`;
}

export function updateEventText(what: UpdateHappening): string {
  const head = `the update of ${what.resource}`;
  switch (what.kind) {
    case 'update-turn':
      return `${head} begins on ${what.node}`;
    case 'update-passed':
      return `${head} is done on ${what.node}`;
    case 'update-halted':
      return `${head} has stopped${what.isBack ? ', and goes back' : ''}: ${what.text}`;
    case 'update-ended':
      return `${head} is finished`;
  }
}

/** `the update of webs to revision 12`, or `the restart of webs`. */
export function updateName({ resource, revision, former }: UpdateStatus): string {
  return revision === former
    ? `the restart of ${resource}`
    : `the update of ${resource} to revision ${revision}`;
}

const phaseWords: Readonly<Record<TurnPhase, string>> = {
  switching: 'switchover from',
  draining: 'draining on',
  starting: 'starting on',
  settling: 'settling on',
};

/** `1 of 3 copies done; starting on bravo`. */
export function progressText(update: UpdateStatus, { copies, wait }: UpdateProgress): string {
  const done = copies.filter(
    ({ copy, isDue }) => !isDue && update.turns.every((turn) => turn.copy !== copy),
  );
  // On the way back, copies that the update has never reached would count as done. A restart reaches all.
  const count =
    update.halt?.isBack && update.restarts.length === 0
      ? `${counted(copies.length - done.length, 'copy', 'copies')} still to go back`
      : `${done.length} of ${copies.length} copies done`;
  const turns = [...Map.groupBy(update.turns, ({ phase }) => phase)].map(
    ([phase, list]) => `${phaseWords[phase]} ${nodesText(list)}`,
  );
  const now = wait === undefined ? turns : [waitText(wait)];
  if (copies.length <= 1 && wait !== undefined) return waitText(wait);
  return [count, ...now].join('; ');
}

export function waitText(wait: UpdateWait): string {
  if ('harm' in wait) return `it waits: ${refusalText(wait.harm)}`;
  switch (wait.kind) {
    case 'busy':
      return 'it waits for other actions';
    case 'preparing':
      return `it waits until ${wait.node} has prepared the next start`;
    case 'unprepared':
      return `it waits, because ${lackNotices([wait.lack])[0]?.text}`;
    case 'secret':
      return `it waits until ${wait.node} has the secret ${wait.secret}`;
    case 'held':
      return `it waits, because ${reasonText(wait.reason)}`;
    case 'last-copy':
      return `it waits for the copy on ${wait.node}, because no other one could serve the clients`;
    case 'first-copy':
      return `it waits for the copy on ${wait.node}, which has the new definition and has not shown yet that it works`;
  }
}

/** `revision 9 runs on alpha and bravo; revision 12 does not work on charlie`. */
export function revisionsText({ copies }: UpdateProgress): string {
  const sorted = copies.toSorted((a, b) => Number(b.works) - Number(a.works));
  const groups = Map.groupBy(
    sorted,
    ({ revision, works }) => `revision ${revision} ${works ? 'runs' : 'does not work'}`,
  );
  return [...groups].map(([head, list]) => `${head} on ${nodesText(list)}`).join('; ');
}

function nodesText(items: readonly { readonly node: string }[]): string {
  const nodes = [...new Set(items.map(({ node }) => node))];
  const more = nodes.length - NODES_MAX;
  return listText(more > 1 ? [...nodes.slice(0, NODES_MAX), `${more} more`] : nodes);
}
