import { accessSync, constants, existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import type { RaftWrite } from '../core/raft/contract.ts';
import { linkId, type NodeId } from '../model/ids.ts';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import type { MemberAddress } from '../model/status.ts';
import { shellWord } from '../model/text/shell-words.ts';
import type { LogKind } from '../runtime/disk/log-contract.ts';
import { LogStore } from '../runtime/disk/log-store.ts';
import { syncDirectory } from '../runtime/disk/sync-directory.ts';
import { logDirectory, type NodeFile } from '../runtime/identity/node-file.ts';
import { secureDirectory } from '../runtime/pki/secure-files.ts';
import { type InitOptions, LocalError, type LocalLink } from './local-types.ts';

export function memberAddresses(links: readonly LocalLink[]): readonly MemberAddress[] {
  return links.map(({ link, host, port }) => ({ link: linkId(link), host, port }));
}

/** The state with which a log begins, and its voters. */
interface InitialLog {
  readonly data: string;
  readonly voters: readonly NodeId[];
}

/** A log without a node file belongs to another node, or is the rest of one: it is never deleted automatically. */
export function refuseLeftovers(options: {
  readonly directories: InitOptions['directories'];
}): void {
  const directory = logDirectory(options.directories);
  if (!existsSync(directory)) return;
  throw new LocalError(
    'exists',
    `${directory} holds the log of a former node`,
    `move it away if it is not needed: mv ${shellWord(directory)} ${shellWord(`${directory}.old`)}`,
  );
}

/** Creates the directories early, so that a failure there does not use up a token. */
export function makeDirectories(directories: NodeDirectories): void {
  secureDirectory(directories.etc);
  mkdirSync(directories.state, { recursive: true, mode: 0o700 });
  accessSync(directories.state, constants.W_OK);
}

/** The error if this machine is already a node of a cluster, and the command is about another one. */
export function memberAlready(directories: NodeDirectories, file: NodeFile): LocalError {
  const { etc, state } = directories;
  const cluster = file.cluster === undefined ? 'a cluster' : `cluster ${file.cluster}`;
  return new LocalError(
    'exists',
    `this machine is node ${file.node} of ${cluster} already`,
    `to start over: systemctl stop holdfast, remove ${file.node} on another node, and move ${etc} and ${state} away`,
  );
}

/** Repeating the same command changes nothing; with another name or other addresses it is another command. */
export function refuseOtherNode(
  wanted: {
    readonly directories: NodeDirectories;
    readonly node: string;
    readonly links: readonly LocalLink[];
  },
  file: NodeFile,
): void {
  const text = (links: readonly LocalLink[]): string =>
    links.map(({ link, host, port }) => `${link}=${host}:${port}`).join(' ');
  const isSame = file.node === wanted.node && text(file.links) === text(wanted.links);
  if (!isSame) throw memberAlready(wanted.directories, file);
}

/**
 * Creates the log under a temporary name and renames it when it is complete, so that a crash leaves nothing half-done.
 * `complete` does the rest of the work; if that fails, the log is removed again.
 */
export async function createLog(
  directory: string,
  clusterUuid: string,
  node: NodeId,
  initial: InitialLog | undefined,
  complete: () => void,
  kind?: LogKind,
): Promise<void> {
  const made = `${directory}.new`;
  rmSync(made, { recursive: true, force: true });
  try {
    const first = initial === undefined ? { floor: 0 } : { raft: firstWrite(initial) };
    await LogStore.create(made, { clusterUuid, node }, first, kind);
    renameSync(made, directory);
  } catch (error) {
    rmSync(made, { recursive: true, force: true });
    throw error;
  }
  try {
    await syncDirectory(dirname(directory));
    complete();
  } catch (error) {
    rmSync(directory, { recursive: true, force: true });
    throw error;
  }
}

function firstWrite({ data, voters }: InitialLog): RaftWrite {
  const configuration = { voters, learners: [] };
  const snapshot = { index: 2, term: 1, configuration, configurationIndex: 1, data };
  return { term: 1, commit: 2, snapshot };
}
