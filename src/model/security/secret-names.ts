import { isName } from '../ids.ts';

/** The directory on each node with the secrets of `holdfast secret set`. */
export function secretsDirectory(etc: string): string {
  return `${etc}/secrets`;
}

export const SECRET_SCHEME = 'secret://';

/** The secret for which a parameter of a resource stands, as `secret://db`; undefined: the text is the value itself. */
export function secretOfParameter(text: string): string | undefined {
  const name = text.startsWith(SECRET_SCHEME) ? text.slice(SECRET_SCHEME.length) : '';
  return isName(name) ? name : undefined;
}

/** The secret that an entry of `secrets:` names; undefined: it is the path of a file. */
export function secretOfEntry(text: string): string | undefined {
  return isName(text) ? text : undefined;
}

/** Whether a value names a secret of `holdfast secret set`, or contains the path of one. */
export function namesSecret(text: string): boolean {
  return text.includes(SECRET_SCHEME) || text.includes(`${secretsDirectory('/etc/holdfast')}/`);
}
