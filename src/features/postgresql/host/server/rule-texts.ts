/* The administrator's access rules in the form in which they travel from the primary to its replicas. */

import { createCipheriv, createDecipheriv, createHash, randomBytes } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { withOwnLines } from './config-texts.ts';

/** One value for pg_hba.conf, and one for pg_ident.conf. */
export interface RuleFiles {
  readonly hba: string;
  readonly ident: string;
}

/** PostgreSQL rejects these rules too, because it cannot read a file that they name. */
export class MissingRules extends Error {}

export interface RuleReader {
  /** Undefined: there is no such file. */
  read(path: string): Promise<string | undefined>;
  list(directory: string): Promise<readonly string[]>;
}

/** As in PostgreSQL. */
const DEPTH_MAX = 10;
const tokenPattern = /#.*|(?:"[^"\n]*"|[^\s,"#])+/g;
const includePattern = /^\s*(include(?:_dir|_if_exists)?)\s+("[^"]*"|[^\s#]+)\s*(?:#.*)?$/;
const HEAD = 'The access rules of the primary, encrypted by holdfast: ';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/**
 * The text of a file without the lines of holdfast, and with the contents of each include and `@file` in its place. So it has the
 * same meaning on a host that lacks those files. Throws if one of them is missing.
 */
export async function flatRules(reader: RuleReader, path: string, depth = 0): Promise<string> {
  const text = await reader.read(path);
  if (text === undefined) throw new MissingRules(`${path} does not exist`);
  if (depth > DEPTH_MAX) throw new MissingRules(`${path} includes itself`);
  const place = (name: string): string => resolve(dirname(path), name.replaceAll('"', ''));
  const flat = (name: string): Promise<string> => flatRules(reader, place(name), depth + 1);
  let result = '';
  for (const line of withOwnLines(text, []).match(/(?:[^\n]*\\\r?\n)*(?:[^\n]*\n|[^\n]+)/g) ?? []) {
    const joined = joinedLines(line).trimEnd();
    const [, directive, name = ''] = includePattern.exec(joined) ?? [];
    if (directive === 'include_dir') {
      const names = (await reader.list(place(name))).filter((it) => /^[^.].*\.conf$/.test(it));
      for (const it of names.toSorted()) result += await flat(`${place(name)}/${it}`);
    } else if (directive !== undefined) {
      const isLeftOut = directive !== 'include' && (await reader.read(place(name))) === undefined;
      if (!isLeftOut) result += await flat(name);
    } else {
      const lists = new Map<string, string>();
      for (const token of tokensIn(joined).filter((it) => /^@./.test(it)))
        lists.set(token, tokensIn(joinedLines(await flat(token.slice(1)))).join());
      const expanded = joined.replaceAll(tokenPattern, (token) => lists.get(token) ?? token);
      result += `${lists.size > 0 ? expanded : line.replace(/\n$/, '')}\n`;
    }
  }
  return result;
}

function joinedLines(text: string): string {
  return text.replaceAll(/\\\r?\n/g, '');
}

export function tokensIn(text: string): readonly string[] {
  return (text.match(tokenPattern) ?? []).filter((it) => !it.startsWith('#'));
}

export function digestOf({ hba, ident }: RuleFiles): string {
  return createHash('sha256')
    .update(JSON.stringify([hba, ident]))
    .digest('hex');
}

/** Each user of a database can read the result, and a rule may contain a password for LDAP or RADIUS. */
export function encryptRules(rules: RuleFiles, secret: string): string {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv('aes-256-gcm', keyOf(secret), nonce);
  const body = Buffer.concat([cipher.update(JSON.stringify(rules)), cipher.final()]);
  return HEAD + Buffer.concat([nonce, cipher.getAuthTag(), body]).toString('base64');
}

/** Undefined: the text was not made with this secret. */
export function decryptRules(text: string, secret: string): RuleFiles | undefined {
  const bytes = Buffer.from(text.slice(HEAD.length), 'base64');
  const bodyAt = NONCE_BYTES + TAG_BYTES;
  try {
    const cipher = createDecipheriv('aes-256-gcm', keyOf(secret), bytes.subarray(0, NONCE_BYTES), {
      authTagLength: TAG_BYTES,
    });
    cipher.setAuthTag(bytes.subarray(NONCE_BYTES, bodyAt));
    return JSON.parse(
      String(Buffer.concat([cipher.update(bytes.subarray(bodyAt)), cipher.final()])),
    );
  } catch {
    return undefined;
  }
}

function keyOf(secret: string): Buffer {
  return createHash('sha256').update(`access rules ${secret}`).digest();
}
