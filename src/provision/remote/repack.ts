import { join } from 'node:path';
import { runProgram } from '../../runtime/for-commands/run-program.ts';
import { type PackageFile, packageAbout } from './package-file.ts';

const repackMs = 120_000;

/** Builds `$1/holdfast.deb` from the database of dpkg. Fails if a program of the package is changed or missing. */
const script = `set -e
umask 022
[ "$(dpkg-query -W -f '\${db:Status-Status}' holdfast)" = installed ]
if dpkg --verify holdfast | grep -Eq ' /usr/(bin|lib|libexec)/holdfast(/|$)'; then exit 1; fi
mkdir -p "$1/tree/DEBIAN"
cd "$1/tree"
# That directory of the package is a link on the host.
dpkg-query -L holdfast | sed -n '\\,^/usr/share/holdfast/firewalld$,d; s,^/,,p' |
  tar -C / -c --no-recursion --ignore-failed-read -T - | tar -xp
for name in $(dpkg-query --control-list holdfast); do
  dpkg-query --control-show holdfast "$name" >"DEBIAN/$name"
  case $name in pre* | post*) chmod 755 "DEBIAN/$name" ;; esac
done
dpkg-query -W -f '\${Conffiles}\\n' holdfast | while read -r file _ flag; do
  if [ -z "$flag" ] && [ -f ".$file" ]; then echo "$file"; fi
done >DEBIAN/conffiles
dpkg-query -s holdfast | awk '/^[^ ]/ { keep = !/^(Status|Conffiles|Config-Version):/ } keep' >DEBIAN/control
dpkg-deb --root-owner-group -Zgzip -z1 --build . ../holdfast.deb`;

/** Makes a Debian package of the one that is installed on this machine, in `directory`. Undefined: there is none, or it is damaged. */
export async function repack(directory: string): Promise<PackageFile | undefined> {
  const argv = ['/bin/sh', '-c', script, 'repack', directory];
  const { exitCode } = await runProgram(argv, { timeoutMs: repackMs });
  return exitCode === 0 ? packageAbout(join(directory, 'holdfast.deb')) : undefined;
}
