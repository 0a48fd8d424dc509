import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { canonicalJson } from '../../base/canonical-json.ts';
import type { DataStatus } from '../../model/local-data/data-status.ts';
import { replaceFile } from '../../runtime/replace-file.ts';
import { notWritten, unreadable } from '../input/unreadable.ts';
import { UserError } from '../user-error.ts';

/** Format of the file; another number is another version of the program. */
export const BACKUP_FORMAT = 1;

/** All data of a cluster that cannot be found out again, from people and agents. No keys, no tokens. */
export interface BackupContent {
  readonly cluster: string;
  readonly clusterId: string;
  /** Version of the program that wrote it. */
  readonly version: string;
  readonly configVersion: number;
  /** Wall clock, ms since 1970. */
  readonly wallMs: number;
  /** The configuration as text, with its comments. */
  readonly config: string;
  /** Permanent attributes, by node; those of the whole cluster under the empty name. */
  readonly kept: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly tickets: readonly {
    readonly ticket: string;
    readonly state: 'granted' | 'standby' | 'revoked';
  }[];
  /** The sections by name: the items of sections of the replicated state. Absent: none had any. */
  readonly sections?: Readonly<Record<string, readonly unknown[]>>;
  /** Which nodes have the data of resources. Absent: the cluster knew of no such data. */
  readonly data?: DataStatus | undefined;
  /** The nodes, from which they can be made again; they are not restored. */
  readonly nodes: readonly {
    readonly node: string;
    readonly vote: 'voter' | 'learner';
    readonly addresses: readonly string[];
  }[];
}

interface BackupFile {
  readonly kind: 'holdfast-backup';
  readonly format: number;
  /** The hash of the canonical JSON of `content`. */
  readonly sha256: string;
  readonly content: BackupContent;
}

/** Writes the whole file or none; for its owner alone, since a configuration may hold passwords. */
export function writeBackup(path: string, content: BackupContent): void {
  const file: BackupFile = {
    kind: 'holdfast-backup',
    format: BACKUP_FORMAT,
    sha256: checksum(content),
    content,
  };
  try {
    replaceFile(path, `${JSON.stringify(file, undefined, 2)}\n`, { isFlushed: true });
  } catch (cause) {
    throw new UserError('disk', notWritten(path, cause), undefined, cause);
  }
}

/** Reads a backup. Throws a `UserError` where it is none, is damaged, or is of another format. */
export function readBackup(path: string): BackupContent {
  const file = parsed(path);
  if (file?.kind !== 'holdfast-backup' || typeof file.content !== 'object') {
    throw new UserError(
      'invalid-config',
      `${path} is not a backup of a cluster`,
      'holdfast backup create FILE',
    );
  }
  if (file.format !== BACKUP_FORMAT) {
    const message = `${path} has format ${file.format}, but this version reads only format ${BACKUP_FORMAT}`;
    throw new UserError('invalid-config', message, 'use the version of holdfast that wrote it');
  }
  if (file.sha256 !== checksum(file.content as BackupContent)) {
    throw new UserError('invalid-config', `${path} is damaged: its checksum does not match`);
  }
  return file.content as BackupContent;
}

function parsed(path: string): Partial<BackupFile> | undefined {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    throw unreadable(path, error);
  }
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? (value as Partial<BackupFile>) : undefined;
  } catch {
    return undefined;
  }
}

function checksum(content: BackupContent): string {
  return createHash('sha256').update(canonicalJson(content)).digest('hex');
}
