import { userInfo } from 'node:os';
import { isSecretName } from '../model/security/mask-secrets.ts';
import { withoutSecrets } from '../model/security/redactor.ts';
import { UNLIMITED_WIDTH } from '../screen/safe-text.ts';

/** The user who typed the command, also behind sudo: for events, no proof. */
export function invoker(): string {
  const { SUDO_USER, USER, LOGNAME } = process.env;
  const known = SUDO_USER || USER || LOGNAME;
  if (known) return known;
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.() ?? 'local'); // A user without an entry in /etc/passwd.
  }
}

/** The command line for the audit, without the values of secret parameters. */
export function commandLine(words: readonly string[] = process.argv.slice(2)): string {
  const isJoin = words[0] === 'cluster' && words[1] === 'join';
  const shown = words.map((word, i) => {
    const [name = '', ...value] = word.split('=');
    const isAddress = name === 'webhook' && /^https?:/.test(value[0] ?? '');
    const isSecret = isAddress || (value.length > 0 && isSecretName(name.replace(/^-+/, '')));
    const before = words[i - 1] ?? '';
    const isValue =
      (isJoin && i === 2) || (/^--[^=]+$/.test(before) && isSecretName(before.slice(2)));
    const text = isSecret ? `${name}=***` : isValue ? '***' : word;
    return /^[\w./:=@%+,*-]+$/.test(text) ? text : JSON.stringify(text);
  });
  return withoutSecrets(shown.join(' ')).slice(0, 500);
}

/** Columns of the terminal. */
export function screenWidth(): number {
  if (process.stdout.isTTY !== true) return UNLIMITED_WIDTH;
  return process.stdout.columns >= 40 ? process.stdout.columns : 80;
}

/** How long a command waits for one answer of the agent, in ms. */
export const ANSWER_TIMEOUT_MS = 35_000;
