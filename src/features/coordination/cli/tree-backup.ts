import { chownSync, createReadStream, createWriteStream, statSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { pipeline } from 'node:stream/promises';
import type { StatusReport } from '../../../api/requests.ts';
import { notWritten, unreadable } from '../../../cli/input/unreadable.ts';
import { UserError } from '../../../cli/user-error.ts';
import { poll } from '../../../cli/waiting/wait-until-settled.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { NodeId } from '../../../model/ids.ts';
import { nodeDirectories } from '../../../model/nodes/node-directories.ts';
import { listText } from '../../../model/reason-text.ts';
import { replaceFileAsync } from '../../../runtime/replace-file.ts';
import { coordinationPlace, restoredSnapshot } from '../model/coordination-place.ts';
import { servingNodes } from '../problems.ts';

/** Why the data of the service cannot be saved or restored here; undefined: it can. */
function obstacle({ coordination, self }: StatusReport): string | undefined {
  const nodes = (coordination?.servers ?? []).map(({ node }) => node);
  if (!nodes.includes(self)) return `run this as root on one of its nodes: ${nodes.join(', ')}`;
  return process.geteuid?.() === 0 ? undefined : 'run this as root';
}

/**
 * Saves the data of the coordination service, all of one moment.
 * @returns a text that says how to save it; undefined: it is saved
 */
export async function saveTree(file: string, status: StatusReport): Promise<string | undefined> {
  const hint = obstacle(status);
  if (hint !== undefined) return hint;
  const response = await snapshot(coordinationPlace(nodeDirectories(process.env)).adminSocket);
  try {
    await replaceFileAsync(file, response);
  } catch (cause) {
    response.destroy();
    throw new UserError('disk', notWritten(file, cause), undefined, cause);
  }
  return undefined;
}

function snapshot(socketPath: string): Promise<IncomingMessage> {
  const http = process.getBuiltinModule('node:http');
  const refusal = (why: string): UserError => {
    const text = `the coordination service does not give its data: ${why}`;
    return new UserError('unavailable', text, 'journalctl -u holdfast-coordination -e');
  };
  return new Promise((resolve, reject) => {
    const request = http.get({ socketPath, path: '/commands/snapshot' }, (response) => {
      if (response.statusCode === 200) return resolve(response);
      response.resume();
      reject(refusal(`HTTP status ${response.statusCode}`));
    });
    request.on('error', (error) => reject(refusal(error.message)));
  });
}

/**
 * Replaces all data of the coordination service by a saved one. All sessions end. `waitMs`: for how long to wait until all
 * servers that worked before serve the new data; undefined: not at all.
 */
export async function restoreTree(
  file: string,
  status: StatusReport,
  client: ControlClient,
  waitMs: number | undefined,
): Promise<void> {
  const hint = obstacle(status);
  if (hint !== undefined) {
    throw new UserError('denied', 'the data of the coordination service is not restored', hint);
  }
  const { config } = await client.config();
  const directory =
    config.coordination?.directory ?? coordinationPlace(nodeDirectories(process.env)).dataDirectory;
  const target = restoredSnapshot(directory);
  const source = createReadStream(file);
  try {
    await pipeline(source, createWriteStream(target, { mode: 0o600 }));
    const { uid, gid } = statSync(directory);
    chownSync(target, uid, gid);
  } catch (cause) {
    const isSource = (cause as NodeJS.ErrnoException).path === file;
    if (isSource) throw unreadable(file, cause);
    throw new UserError('disk', notWritten(target, cause), undefined, cause);
  }
  const { index } = await client.changeSection('coordination', 'restore', { node: status.self });
  if (waitMs !== undefined) await waitForNewGroup(client, status, index, waitMs);
}

/** Waits until the servers that ran before the entry `index` replaced their data serve again. */
export async function waitForNewGroup(
  client: ControlClient,
  before: StatusReport,
  index: number,
  waitMs: number,
): Promise<void> {
  const expected = (before.coordination?.servers ?? [])
    .filter(({ node, state }) => node === before.self || (state ?? 'silent') !== 'silent')
    .map(({ node }) => node);
  const missing = (now: StatusReport | undefined): readonly NodeId[] => {
    // Reports from before the restore are gone when this node has applied it.
    const isApplied = now !== undefined && now.raft.appliedIndex >= index;
    const serving = isApplied ? servingNodes(now).map(({ node }) => node) : [];
    return expected.filter((node) => !serving.includes(node) && !isGone(now, node));
  };
  const isDone = (now?: StatusReport): true | undefined =>
    (now !== undefined &&
      now.raft.appliedIndex >= index &&
      servingNodes(now).length > 0 &&
      missing(now).length === 0) ||
    undefined;
  await poll(client, waitMs, isDone, (now) => {
    const nodes = missing(now);
    const where = nodes.length === 0 ? '' : ` on ${listText(nodes)}`;
    const text = `the coordination service does not serve the new data within ${waitMs / 1000} s${where}`;
    return new UserError('timeout', text, 'journalctl -u holdfast-coordination -e');
  });
}

/** The server of a node that was lost meanwhile, or has left the group, is not waited for. */
function isGone(status: StatusReport | undefined, node: NodeId): boolean {
  const member = status?.facts.members.find((item) => item.node === node);
  const isServer = status?.coordination?.servers.some((item) => item.node === node) === true;
  return status !== undefined && (member?.presence !== 'joined' || !isServer);
}
