import { join } from 'node:path';
import type { Host } from '../lab/host.ts';
import { projectRoot } from '../lab/project.ts';
import type { Unit } from '../lab/unit.ts';

/** The changes are in /run/lab, which survives a power-off. The marker does not. */
const mountOnce = `set -e
exec 9> /run/private-usr.lock
flock 9
if [ ! -e /run/private-usr ]; then
  mkdir -p -m 755 /run/lab/usr /run/lab/usr.work
  mount -n -t overlay overlay -o lowerdir=/usr,upperdir=/run/lab/usr,workdir=/run/lab/usr.work,index=off /usr
  : > /run/private-usr
fi
exec 9>&-`;

/** The command of this checkout, to which the links in /usr/sbin point. */
export const launcher: string = join(projectRoot, 'bin/holdfast');

/** Gives a host a /usr of its own, until its power-off. Without this, it shares that of the machine. */
export async function makeUsrPrivate(host: Host): Promise<void> {
  await host.execOrThrow(['sh', '-c', mountOnce]);
}

/** A unit that also finds the private /usr after a power-on. */
export function withPrivateUsr(unit: Unit): Unit {
  return { ...unit, argv: ['sh', '-c', `${mountOnce}\nexec "$@"`, 'sh', ...unit.argv] };
}
