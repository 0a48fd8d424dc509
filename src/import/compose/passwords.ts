import { isSecretName } from '../../model/mask-secrets.ts';

/** `postgres://USER:PASSWORD@HOST`. */
const inUrl = /:\/\/[^\s/:@]*:[^\s/@$][^\s/@]*@/;
/** `password=VALUE` or `--requirepass VALUE`, unless the value is a variable. */
const afterName =
  /(?:^|[\s'";&?])(?:[\w.-]*pass(?:word|wd)?=|--[\w-]*pass(?:word|wd)? +)['"]*[^$\s'"-]/i;

/** Whether the value of a variable is a password or contains one. Switches, paths and short numbers are settings. */
export function isPassword(name: string, value: string): boolean {
  if (containsPassword(value, [])) return true;
  if (/^(?:|yes|no|true|false|[01]|\/[\w./-]*)$/i.test(value)) return false;
  if (/(?:pass(?:word|wd)|_pass|_pwd)$/i.test(name)) return true;
  return isSecretName(name) && !/^\d{1,5}$/.test(value);
}

/** `known`: passwords, which the clients of MariaDB and Redis take after `-p` and `-a`. */
export function containsPassword(line: string, known: readonly string[]): boolean {
  const bare = line.replace(/['"]/g, '');
  return (
    inUrl.test(line) ||
    afterName.test(line) ||
    known.some((value) => bare.includes(` -p${value}`) || bare.includes(` -a ${value}`))
  );
}
