import { SECRET_MASK } from '../../../model/security/mask-secrets.ts';
import { withoutSecrets } from '../../../model/security/redactor.ts';
import type { Scan } from './process/scan.ts';

const LINE_MAX_CHARS = 300;
/** Shorter words are in messages for other reasons. */
const WORD_MIN_CHARS = 6;
const word = new RegExp(`[^\\s"'\`;:,=()<>[\\]{}]{${WORD_MIN_CHARS},}`, 'g');
const saysWhy = /emerg|alert|crit|fatal|error|invalid|fail|cannot|not found/i;

/**
 * The line of a command's output that says what is wrong, for all roles. Programs quote what they cannot parse, so it loses each word
 * that a private file has, and whatever looks like a piece of a key.
 */
export function maskedLine(output: string, files?: Pick<Scan, 'entries' | 'contents'>): string {
  const lines = withoutSecrets(
    output.replace(/^\s*-----BEGIN [\s\S]*?(?:^-----END .*|$(?![\s\S]))/gm, SECRET_MASK),
  )
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  const line = (lines.find((it) => saysWhy.test(it)) ?? lines[0] ?? '').slice(
    0,
    4 * LINE_MAX_CHARS,
  );
  const secrets = (files?.entries ?? []).flatMap(
    ({ isPrivate, content }) => (isPrivate && files?.contents.get(content)) || [],
  );
  const paths = new Set(files?.entries.map(({ path }) => path));
  const isSecret = (text: string): boolean =>
    !paths.has(text) && (isEncoded(text) || secrets.some((bytes) => bytes.includes(text)));
  return line
    .replace(word, (text) => (isSecret(text) ? SECRET_MASK : text))
    .replace(/\p{Cc}/gu, ' ')
    .slice(0, LINE_MAX_CHARS)
    .toWellFormed();
}

function isEncoded(text: string): boolean {
  const [run = ''] = /[A-Za-z\d+/]{40,}/.exec(text) ?? [];
  return /^[\da-f]+$/i.test(run) || (run.match(/[A-Z]/g) ?? []).length > run.length / 5;
}
