import { isSecretName } from '../../../../model/security/mask-secrets.ts';

/** `postgres://USER:PASSWORD@HOST`. */
const inUrl = /:\/\/[^\s/:@]*:([^\s/@$][^\s/@]*)@/;
/** `password=VALUE` or `--requirepass VALUE`, unless the value is a variable. */
const afterName =
  /(?:^|[\s'";&?])(?:[\w.-]*pass(?:word|wd)?=|--[\w-]*pass(?:word|wd)? +)['"]*[^$\s'"-]/i;

/** Whether the value of a variable is a password or contains one. Switches, paths and short numbers are settings. */
export function isPassword(name: string, value: string): boolean {
  if (hasPasswordForm(value)) return true;
  if (/^(?:|yes|no|true|false|[01]|\/[\w./-]*)$/i.test(value)) return false;
  if (/(?:pass(?:word|wd)|(?<!by|com)pass|_pwd)$/i.test(name)) return true;
  return isSecretName(name) && !/^\d{1,5}$/.test(value);
}

function hasPasswordForm(text: string): boolean {
  return inUrl.test(text) || afterName.test(text);
}

/** Shorter passwords are part of too many other values. */
const KNOWN_CHARS_MIN = 4;

/** The passwords of a project. They are also secret where no name or form shows that. */
export class KnownPasswords {
  readonly #values = new Set<string>();

  /** Takes the password that a variable has, if any. */
  learn(name: string, value: string): void {
    if (!isPassword(name, value)) return;
    this.add(value);
    this.add(inUrl.exec(value)?.[1] ?? '');
  }

  add(password: string): void {
    if (password === '') return;
    this.#values.add(password).add(encodeURIComponent(password.toWellFormed()));
  }

  isIn(text: string): boolean {
    return this.#values.values().some((password) => contains(text, password));
  }

  /** A password such as `postgres` is also a program. The clients of MariaDB and Redis take one after `-p` and `-a`. */
  isInCommand(line: string): boolean {
    const bare = line.replace(/['"]/g, '');
    const isIn = (password: string): boolean =>
      bare.includes(` -p${password}`) ||
      bare.includes(` -a ${password}`) ||
      (!/^[a-z]+$/.test(password) && contains(line, password));
    return hasPasswordForm(line) || this.#values.values().some(isIn);
  }
}

/** A word or a short password counts only between other words: `postgres` is not in `/var/lib/postgresql`. */
function contains(text: string, password: string): boolean {
  if (password.length < KNOWN_CHARS_MIN || !text.includes(password)) return false;
  if (password.length >= 8 && !/^[a-z]+$/.test(password)) return true;
  const parts = text.split(password);
  const isLetter = (char = ''): boolean => /[A-Za-z\d]/.test(char);
  return parts.slice(1).some((after, i) => !isLetter(parts[i]?.at(-1)) && !isLetter(after[0]));
}
