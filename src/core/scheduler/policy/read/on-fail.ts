import type { OnFail } from '../../../../model/config.ts';
import type { FailedInput } from '../input.ts';
import { type Role, roles } from '../roles.ts';
import type { Draft, DraftResource } from './draft.ts';
import { isRemote } from './tree.ts';

/** The responses to a failure, the most severe last. */
export const responses = [
  'ignore',
  'demote',
  'restart',
  'reset-remote',
  'restart-container',
  'ban',
  'block',
  'stop',
  'standby',
  'fence',
] as const;
export type Response = (typeof responses)[number];

export function isGraver(a: Response, b: Response): boolean {
  return responses.indexOf(a) > responses.indexOf(b);
}

/** The configured `on-fail` of an operation. */
export function responseTo(
  draft: Draft,
  resource: DraftResource,
  task: string,
  intervalMs: number,
  position?: number,
): Response {
  const onFail = configuredResponse(resource, task, intervalMs, position);
  const isDropped = losesConnection(draft, resource, task, intervalMs);
  const explicit = explicitResponse(draft, resource, onFail);
  if (explicit !== undefined && !(isDropped && !resource.isManaged)) return explicit;
  if (resource.container !== undefined) return 'restart-container';
  if (isDropped) return resource.isManaged ? 'reset-remote' : 'stop';
  if (task === 'stop') return draft.options.fencing === 'on' ? 'fence' : 'block';
  return 'restart';
}

/** The same for a live cluster, which decides by itself whether `on-fail: fence` fences. If not, the default applies. */
export function responseToKnown(
  draft: Draft,
  resource: DraftResource,
  { task, intervalMs, position, awaitsFencing }: FailedInput,
): Response {
  if (awaitsFencing === true) return 'block';
  if (configuredResponse(resource, task, intervalMs, position) !== 'fence') {
    return responseTo(draft, resource, task, intervalMs, position);
  }
  return task === 'stop' ? 'block' : 'restart';
}

function explicitResponse(
  draft: Draft,
  resource: DraftResource,
  onFail: OnFail | undefined,
): Response | undefined {
  switch (onFail) {
    case 'fence':
      return draft.options.fencing === 'on' ? 'fence' : 'stop';
    case 'move':
      return 'ban';
    case 'restart-container':
      return resource.container === undefined ? undefined : onFail;
    default:
      return onFail;
  }
}

function losesConnection(
  draft: Draft,
  resource: DraftResource,
  task: string,
  intervalMs: number,
): boolean {
  if (!resource.isConnection || task === 'start') return false;
  if (task === 'monitor' && intervalMs === 0) return false;
  const node = draft.nodeByName.get(resource.id);
  return node !== undefined && isRemote(node);
}

function configuredResponse(
  resource: DraftResource,
  task: string,
  intervalMs: number,
  position: number | undefined,
): OnFail | undefined {
  const own = findOperation(resource, task, intervalMs, position);
  const onFail = own?.onFail;
  if (task === 'stop' && (onFail === 'standby' || onFail === 'demote' || onFail === 'stop')) {
    return undefined;
  }
  if (task === 'demote' && onFail === undefined) return promotedMonitorResponse(resource);
  if (onFail === 'demote') {
    const isAllowed =
      own?.name === 'promote' ||
      (own?.name === 'monitor' && own.intervalMs > 0 && own.role === 'promoted');
    return isAllowed ? onFail : undefined;
  }
  return onFail;
}

function promotedMonitorResponse(resource: DraftResource): OnFail | undefined {
  let found: OnFail | undefined;
  for (const operation of resource.config.operations) {
    if (operation.name !== 'monitor' || operation.role !== 'promoted') continue;
    if (operation.intervalMs === 0 || !operation.isEnabled) continue;
    if (operation.onFail === undefined || operation.onFail === 'demote') continue;
    found = operation.onFail;
  }
  return found;
}

export function findOperation(
  resource: DraftResource,
  task: string,
  intervalMs: number,
  position?: number,
): DraftResource['config']['operations'][number] | undefined {
  const matches = resource.config.operations.filter(
    (operation) => operation.name === task && operation.intervalMs === intervalMs,
  );
  if (position !== undefined) return matches[position];
  return matches.find((operation) => operation.isEnabled) ?? matches[0];
}

/** The role that it may have at most after such a failure. */
export function roleAfter(resource: DraftResource, task: string, response: Response): Role {
  if (response === 'stop') return roles.stopped;
  if (response === 'reset-remote' && resource.settings.reconnectMs > 0) return roles.stopped;
  return task === 'promote' ? roles.unpromoted : roles.started;
}
