/** The first question to each server, which shows whether one of them runs the application already. */

import { quoted } from '../../../model/text/shell-words.ts';
import type { RemoteHost } from '../remote-host.ts';
import type { Application } from './application.ts';
import { type InstalledPackages, installedScript, parseInstalled } from './packages.ts';

/** A server has this file while it is being made like the first one. It lets the same command continue. */
export const followerMark = '/var/lib/holdfast-set-up';

export interface Account {
  readonly kind: 'user' | 'group';
  readonly name: string;
  readonly id: number;
  /** Only of a user. */
  readonly login?: { readonly group: number; readonly home: string; readonly shell: string };
  /** Only of a group: the users that have it as a further one. */
  readonly members?: readonly string[];
}

export const accountsScript = "sed 's/^/user /' /etc/passwd; sed 's/^/group /' /etc/group";

export interface ServerFacts {
  readonly runsUnits: boolean;
  readonly hasData: boolean;
  readonly isMarked: boolean;
  readonly hasModule: boolean;
  /** The paths of `files` that exist. */
  readonly files: readonly string[];
  readonly accounts: readonly Account[];
  readonly packages: InstalledPackages;
}

/** The values of the lines `KEY VALUE`. */
export function valuesOf(text: string, key: string): readonly string[] {
  const lines = text.split('\n').filter((line) => line.startsWith(`${key} `));
  return [...new Set(lines.map((line) => line.slice(key.length + 1)))].filter((it) => it !== '');
}

export function quotedWords(list: readonly string[]): string {
  return list.map(quoted).join(' ');
}

export async function serverFacts(
  remote: Pick<RemoteHost, 'readOrThrow'>,
  { units, replicated, files }: Application,
): Promise<ServerFacts> {
  const text = await remote.readOrThrow(
    'the questions about its services',
    `for unit in ${quotedWords(units.map(({ unit }) => unit))}; do if systemctl -q is-active -- "$unit"; then echo has units; fi; done
for path in ${quotedWords(replicated)}; do [ -z "$(ls -A "$path" 2>/dev/null | head -n 1)" ] || echo has data; done
for path in ${quotedWords(files)}; do [ ! -e "$path" ] || echo "file $path"; done
[ ! -e ${followerMark} ] || echo has mark
if [ -e /sys/module/drbd ] || modinfo drbd >/dev/null 2>&1; then echo has module; fi
${accountsScript}
${installedScript} | sed 's/^/package /'`,
  );
  const has = (what: string): boolean => valuesOf(text, 'has').includes(what);
  return {
    runsUnits: has('units'),
    hasData: has('data'),
    isMarked: has('mark'),
    hasModule: has('module'),
    files: valuesOf(text, 'file'),
    accounts: accountsIn(text),
    packages: parseInstalled(valuesOf(text, 'package')),
  };
}

/** The accounts in the output of `accountsScript`, groups first. */
export function accountsIn(text: string): readonly Account[] {
  return (['group', 'user'] as const).flatMap((kind) =>
    valuesOf(text, kind).map((line): Account => {
      const [name = '', , id, group = '', , home = '', shell = ''] = line.split(':');
      const login = { group: Number(group), home, shell };
      return {
        kind,
        name,
        id: Number(id),
        ...(kind === 'user' ? { login } : { members: group.split(',') }),
      };
    }),
  );
}
