/** A volume keeps the numbers of its files' owners, so the second server gets these accounts before a package chooses other numbers. */

import { quoted, shellWord } from '../../../model/text/shell-words.ts';
import type { Fault } from '../fault.ts';
import type { Inventory } from './inventory.ts';
import { isPersonal } from './people.ts';
import type { Account } from './server-facts.ts';

/** The owners of the replicated files, all people if the application knows them, and the groups of those users. */
export function accountsOf(
  { owners, hasLogins }: Pick<Inventory, 'owners' | 'hasLogins'>,
  all: readonly Account[],
): readonly Account[] {
  const own = all.filter(
    (it) => owners.includes(`${it.kind} ${it.id}`) || (hasLogins && isPersonal(it)),
  );
  const isLoginGroup = ({ kind, id }: Account): boolean =>
    kind === 'group' && own.some(({ login }) => login?.group === id);
  return all.filter((it) => own.includes(it) || isLoginGroup(it));
}

export function isAmong(accounts: readonly Account[], { kind, name }: Account): boolean {
  return accounts.some((it) => it.kind === kind && it.name === name);
}

/** The accounts of a server that have a wanted name or id, but not both. */
export function accountFaults(
  wanted: readonly Account[],
  present: readonly Account[],
  host: string,
  origin: string,
): readonly Fault[] {
  let freeId = 900;
  const nextFree = (): number => {
    do freeId -= 1;
    while ([...wanted, ...present].some(({ id }) => id === freeId));
    return freeId;
  };
  return wanted.flatMap(({ kind, name, id }): readonly Fault[] => {
    const own = present.filter((it) => it.kind === kind);
    if (own.some((it) => it.name === name && it.id === id)) return [];
    const holder = own.find((it) => it.id === id);
    const namesake = own.find((it) => it.name === name);
    const steps = [
      holder && renumbering(holder, nextFree()),
      namesake && renumbering(namesake, id),
    ].filter(Boolean);
    const here = holder ? `its ${kind} ${holder.name} has that id` : `here it has ${namesake?.id}`;
    const text = `needs the id ${id} for the ${kind} ${name}, which can own replicated files on ${origin}, but ${here}`;
    const fix = `stop the services of that ${kind}, then: ${steps.join('; ')}`;
    return steps.length === 0 ? [] : [{ host, severity: 'fault', topic: 'application', text, fix }];
  });
}

/** The ids in a container's files and on other mounts, which may be shared, do not belong to this server's accounts. */
const ownFiles: string = `find /etc /run /usr /var /var/lib /var/log -xdev -regex '/var/lib/\\(docker\\|container[ds]\\|lx[cd]\\|incus\\|machines\\)' -prune -o`;

/** A change of owner or group clears the setuid and setgid bits, which the programs of D-Bus and cron need, so each mode is set again. */
function renumbering({ kind, name, id }: Account, to: number): string {
  const [renumber, owner] = kind === 'user' ? ['usermod -u', to] : ['groupmod -g', `:${to}`];
  const change = `for f; do m=$(stat -c %a "$f"); chown -h ${owner} "$f"; [ -L "$f" ] || chmod $m "$f"; done`;
  return `${renumber} ${to} ${shellWord(name)}; ${ownFiles} -${kind} ${id} -exec sh -c '${change}' sh {} +`;
}

/** The commands that add these accounts, whose groups come first. A user joins only groups among them, so no user gains `sudo`. */
export function accountCreations(accounts: readonly Account[]): readonly string[] {
  return accounts.map((account) => {
    const { name, id, login } = account;
    if (login === undefined) return `groupadd -r -g ${id} ${quoted(name)}`;
    const groups = accounts.filter(({ members }) => members?.includes(name)).map((it) => it.name);
    const further = groups.length === 0 ? '' : ` -G ${quoted(groups.join())}`;
    const kind = isPersonal(account) && login.home.startsWith('/home/') ? '-m' : '-r -M';
    return `useradd ${kind} -u ${id} -g ${login.group}${further} -d ${quoted(login.home)} -s ${quoted(login.shell)} ${quoted(name)}`;
  });
}
