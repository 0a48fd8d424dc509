/** A mail or file server takes its users from the accounts of its host. A second server without them would refuse their mail for good. */

import { namesText } from '../../../model/readiness/lacks.ts';
import type { Fault } from '../fault.ts';
import { type Account, quotedWords } from './server-facts.ts';

/** Debian gives these ids to people and their groups, and the others to packages. */
export function isPersonal({ id }: Account): boolean {
  return id >= 1000 && id < 60_000;
}

/** The set-up copies no password, because that would also let those people log in to the server itself. */
export function passwordWarnings(
  added: readonly Account[],
  host: string,
  origin: string,
): readonly Fault[] {
  const names = added.filter((it) => it.login && isPersonal(it)).map(({ name }) => name);
  const text = `gets the accounts of ${namesText(names)}, but not their passwords, and no later changes`;
  const fix = `afterwards, on ${origin}: getent shadow ${quotedWords(names)} | cut -d: -f1,2 | ssh ssh://root@${host} chpasswd -e`;
  return names.length === 0 ? [] : [{ host, severity: 'warning', topic: 'application', text, fix }];
}
