import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterSecrets } from '../../model/command.ts';
import { type NodeId, nodeId } from '../../model/ids.ts';
import type { NodeDirectories } from '../../model/nodes/node-directories.ts';
import type { MemberAddress } from '../../model/status.ts';
import {
  CredentialError,
  readSecurely,
  secureDirectory,
  writeSecurely,
} from '../pki/secure-files.ts';

/** Format of the file; another number is another version of the program. */
const FORMAT = 1;

/** The knowledge of a node about itself before it has read its log. */
export interface NodeFile {
  readonly format: typeof FORMAT;
  /** Name of the cluster as it was when this node came; files of early versions lack it. */
  readonly cluster?: string;
  readonly clusterId: string;
  readonly node: NodeId;
  readonly number: number;
  /** Index of the log entry by which it became known; absent on the first node. */
  readonly admittedAt?: number;
  /** The IP addresses on which it listens, one for each link. */
  readonly links: readonly MemberAddress[];
  /** Index of the log entry that gave it these; absent: they are from its start, or were set on this machine. */
  readonly linksAt?: number;
  /** Where others are reached now, as a person said here; absent once this node is a member again. */
  readonly moved?: readonly {
    readonly node: NodeId;
    readonly addresses: readonly MemberAddress[];
  }[];
  /** The members that it last knew of: whom to ask while its log is still empty, or damaged. */
  readonly seeds: readonly {
    readonly node: NodeId;
    readonly number: number;
    readonly addresses: readonly MemberAddress[];
    readonly fingerprint?: string | undefined;
    readonly isSharedWitness?: true;
    readonly isWorker?: true;
  }[];
  /** Keys as they were then. */
  readonly secrets: ClusterSecrets;
}

export function nodeFilePath(directories: NodeDirectories): string {
  return join(directories.etc, 'node.json');
}

export function logDirectory(directories: NodeDirectories): string {
  return join(directories.state, 'log');
}

/** A file that exists after a sync of the log has failed, until the log is read from the disk again. */
export function failedSyncMark(directories: NodeDirectories): string {
  return join(directories.run, 'failed-sync');
}

/** Where the decisions of this node's leadership are kept. */
export function decisionDirectory(directories: NodeDirectories): string {
  return join(directories.state, 'decisions');
}

export function hasNodeFile(directories: NodeDirectories): boolean {
  return existsSync(nodeFilePath(directories));
}

/** Written last when a node is set up, so that all other files exist if this one does. */
export function storeNodeFile(directories: NodeDirectories, file: NodeFile): void {
  secureDirectory(directories.etc);
  writeSecurely(nodeFilePath(directories), `${JSON.stringify(file, undefined, 2)}\n`, 0o600);
}

/** Throws a `CredentialError` that names the problem of the file and its fix. */
export function loadNodeFile(directories: NodeDirectories): NodeFile {
  const path = nodeFilePath(directories);
  if (!hasNodeFile(directories)) {
    throw new CredentialError(
      'no-node',
      `${path} is missing: this node is not in a cluster; run "holdfast cluster init" or "holdfast cluster join"`,
    );
  }
  const data = parse(readSecurely(path, 'secret'));
  if (data === undefined) {
    throw new CredentialError(
      'malformed',
      `${path} is damaged: restore it, or let this node join again`,
    );
  }
  if (data.format !== FORMAT) {
    const message = `${path} has format ${data.format}, but this version reads only format ${FORMAT}: install the version of the cluster`;
    throw new CredentialError('malformed', message);
  }
  return { ...data, node: nodeId(data.node) };
}

function parse(text: string): NodeFile | undefined {
  try {
    const data = JSON.parse(text) as Partial<NodeFile> | null;
    const isWhole =
      typeof data?.clusterId === 'string' &&
      typeof data.node === 'string' &&
      Number.isInteger(data.number) &&
      Array.isArray(data.links) &&
      Array.isArray(data.seeds) &&
      Array.isArray(data.secrets?.datagramKeys);
    return isWhole ? (data as NodeFile) : undefined;
  } catch {
    return undefined;
  }
}
