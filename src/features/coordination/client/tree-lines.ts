import { openAcl, type TreeAcl } from './tree-client.ts';
import type { CopiedNode } from './tree-copy.ts';

/** Letters of the rights in their usual order, each with its number in the protocol. */
const letters = { c: 4, d: 8, r: 1, w: 2, a: 16 } as const;

/** One line of an export. Data that is no text is in base64; without `acl` all clients have all rights. */
interface Line {
  readonly path: string;
  readonly data?: string;
  readonly base64?: string;
  readonly acl?: readonly string[];
}

export function lineOf({ path, data, acl }: CopiedNode): string {
  const line: Line = {
    path,
    ...dataFields(data),
    ...(JSON.stringify(acl) === JSON.stringify(openAcl) ? {} : { acl: acl.map(aclText) }),
  };
  return JSON.stringify(line);
}

/** Data as JSON has it. */
export function dataFields(data: Buffer | undefined): Pick<Line, 'data' | 'base64'> {
  if (data === undefined) return {};
  const text = data.toString('utf8');
  return Buffer.from(text, 'utf8').equals(data)
    ? { data: text }
    : { base64: data.toString('base64') };
}

/** Reads a line; a text is the reason why this is impossible. */
export function nodeOf(line: string): CopiedNode | string {
  let value: Partial<Line> | null;
  try {
    value = JSON.parse(line) as Partial<Line> | null;
  } catch {
    return 'is not JSON';
  }
  if (typeof value?.path !== 'string' || !value.path.startsWith('/')) return 'has no path';
  const { path, data, base64, acl } = value;
  if (data !== undefined && typeof data !== 'string') return 'has data that is no text';
  if (base64 !== undefined && typeof base64 !== 'string') return 'has base64 that is no text';
  const entries = Array.isArray(acl) ? acl.map(aclOf) : openAcl;
  if (!entries.every((entry) => entry !== undefined)) return 'has an ACL that is not valid';
  const bytes =
    base64 === undefined
      ? data === undefined
        ? undefined
        : Buffer.from(data)
      : Buffer.from(base64, 'base64');
  return { path, data: bytes, acl: entries };
}

/** `world:anyone:cdrwa`, as zkCli.sh writes it. */
export function aclText({ rights, scheme, id }: TreeAcl): string {
  const given = Object.entries(letters).filter(([, bit]) => (rights & bit) !== 0);
  return `${scheme}:${id}:${given.map(([letter]) => letter).join('')}`;
}

function aclOf(text: unknown): TreeAcl | undefined {
  const [, scheme, id, given] = /^([^:]+):(.*):([cdrwa]+)$/.exec(String(text)) ?? [];
  if (scheme === undefined || id === undefined || given === undefined) return undefined;
  const rights = Object.entries(letters).reduce(
    (sum, [letter, bit]) => sum + (given.includes(letter) ? bit : 0),
    0,
  );
  return { rights, scheme, id };
}
