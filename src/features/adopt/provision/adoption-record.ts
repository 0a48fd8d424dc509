import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { isRecord } from '../../../model/config-file/fields.ts';
import { quoted } from '../../../model/text/shell-words.ts';
import type { RemoteHost } from '../../../provision/remote/remote-host.ts';
import { replaceFile } from '../../../runtime/replace-file.ts';
import type { ManagerName } from './former-manager.ts';

/** What `adopt` has begun. Each node has it, and the machine on which the command was typed. */
export interface AdoptionRecord {
  readonly manager: ManagerName;
  readonly cluster: string;
  /** As for `--nodes`, each with the name of its node. */
  readonly hosts: readonly string[];
  /** Nodes without the former manager. */
  readonly witnesses: readonly string[];
  /** Of the imported configuration. */
  readonly digest: string;
  /** An absolute path on the machine of the command; the nodes do not have it. */
  readonly sshConfig?: string | undefined;
}

const nodeFile = '/etc/holdfast/adoption.json';

function parseRecord(text: string): AdoptionRecord | undefined {
  try {
    const data: unknown = JSON.parse(text);
    if (!isRecord(data) || (data.manager !== 'keepalived' && data.manager !== 'pacemaker'))
      return undefined;
    const areTexts = (list: unknown): boolean =>
      Array.isArray(list) && list.every((it) => typeof it === 'string');
    const isWhole = [
      [data.cluster, data.digest, data.sshConfig ?? ''],
      data.hosts,
      data.witnesses,
    ].every(areTexts);
    return isWhole ? (data as unknown as AdoptionRecord) : undefined;
  } catch {
    return undefined;
  }
}

export async function recordOn(remote: RemoteHost): Promise<AdoptionRecord | undefined> {
  return parseRecord((await remote.read(`cat ${nodeFile}`)).stdout);
}

export async function storeOn(remote: RemoteHost, record: AdoptionRecord): Promise<void> {
  const text = quoted(JSON.stringify({ ...record, sshConfig: undefined }));
  const script = `printf '%s\\n' ${text} >${nodeFile}.new && sync ${nodeFile}.new && mv ${nodeFile}.new ${nodeFile}`;
  await remote.shOrThrow(nodeFile, script);
}

function ownDirectory(): string {
  return join(process.env.XDG_STATE_HOME || join(homedir(), '.local/state'), 'holdfast/adoptions');
}

function fileOf(record: AdoptionRecord): string {
  const name = createHash('sha256').update(hostsOf(record)).digest('hex').slice(0, 16);
  return join(ownDirectory(), `${name}.json`);
}

/** Keeps it for the next command of this user, in place of the record that its nodes had before. */
export function remember(record: AdoptionRecord, former: AdoptionRecord = record): void {
  const file = fileOf(record);
  mkdirSync(ownDirectory(), { recursive: true, mode: 0o700 });
  replaceFile(file, `${JSON.stringify(record)}\n`);
  if (fileOf(former) !== file) rmSync(fileOf(former), { force: true });
}

/** The adoptions that a command without `--nodes` can mean. On a node that is its own. */
export function knownAdoptions(): readonly AdoptionRecord[] {
  const remembered = orNone(() => readdirSync(ownDirectory()))
    .filter((name) => name.endsWith('.json'))
    .flatMap((name) => recordIn(join(ownDirectory(), name)));
  const [own] = recordIn(nodeFile);
  if (own === undefined) return remembered;
  return [remembered.find((record) => hostsOf(record) === hostsOf(own)) ?? own];
}

function hostsOf({ hosts }: AdoptionRecord): string {
  return hosts.toSorted((a, b) => (a < b ? -1 : 1)).join();
}

function recordIn(file: string): readonly AdoptionRecord[] {
  return orNone(() => [parseRecord(readFileSync(file, 'utf8')) ?? []].flat());
}

function orNone<T>(read: () => readonly T[]): readonly T[] {
  try {
    return read();
  } catch {
    return [];
  }
}
