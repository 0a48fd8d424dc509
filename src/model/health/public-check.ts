import { SECRET_MASK } from '../security/mask-secrets.ts';
import { readHealthForm } from './health-form.ts';

/** The line of `health:` for the roles below `operate`. A command, and a URL with a login or a query, may contain a password. */
export function publicCheck(text: string): string {
  const { kind } = readHealthForm(text);
  const isPrivate =
    kind === 'command' || kind === 'wrong' || (kind !== 'dns' && /[@?#]/.test(text));
  return isPrivate ? SECRET_MASK : text;
}
