import { join } from 'node:path';
import type { Host } from '../../lab/host.ts';
import { nodePath, projectRoot } from '../../lab/project.ts';
import type { Unit } from '../../lab/unit.ts';
import { agentUnit } from '../cluster.ts';
import { builtPrograms } from '../programs.ts';
import { makeTable } from './commit-writer.ts';
import { exampleFile } from './example.ts';

/** Takes the place of /usr, because /usr is that of the machine. */
export const drbdHome = '/var/lib/drbd-model';
const agent = '/usr/lib/ocf/resource.d/linbit/drbd';
const kernelLog = `${drbdHome}/log`;

/** The agent itself is unchanged. No file can be added to /proc, so `test` says that the module is loaded. */
const agentWrapper = `#!/bin/bash
test() { [[ $* = '-f /proc/drbd' ]] || builtin test "$@"; }
source ${drbdHome}/agent "$@"
`;

/** With the change for DRBD 9 that step 2 of the example names. */
export function drbdResourceFile(): string {
  return exampleFile('drbd', 'r0.res')
    .replace('disk { fencing', 'net { fencing')
    .replaceAll('/usr/lib/holdfast', `${drbdHome}/lib/holdfast`);
}

/** Installs the handlers of the package, and testdata/drbd-model.py in the place of the kernel. */
export async function prepareDrbd(host: Host): Promise<void> {
  const programs = await builtPrograms();
  const command = `NODE_COMPILE_CACHE='${programs}/compiled' exec '${nodePath}' '${programs}/cli.js' "$@"`;
  await host.writeFile(`${drbdHome}/bin/holdfast`, `#!/bin/sh\n${command}\n`);
  await host.writeFile(`${drbdHome}/wrapper`, agentWrapper);
  await host.writeFile(`${drbdHome}/generation`, '0');
  await host.writeFile('/etc/drbd.d/global_common.conf', 'global { usage-count no; }\n');
  await host.writeFile('/etc/drbd.d/r0.res', drbdResourceFile());
  const files = [
    join(import.meta.dirname, 'testdata/drbd-model.py'),
    ...['fence', 'unfence'].map((name) => join(projectRoot, `packaging/drbd-${name}-peer`)),
  ];
  const script = `cp "$@" . && cp ${agent} agent && cp /sbin/drbdadm real-drbdadm
    chmod 755 wrapper drbd-* bin/holdfast && mkdir -p /var/lib/database lib/holdfast
    mv drbd-*-peer lib/holdfast`;
  await host.execOrThrow(['/bin/sh', '-ec', `cd ${drbdHome}; ${script}`, 'sh', ...files]);
}

/** The agent of holdfast. At each boot the model is put in place before it. */
export async function unitWithDrbd({ name }: Host): Promise<Unit> {
  const unit = await agentUnit();
  const script = `if mkdir /run/drbd-model; then
      mount --bind ${drbdHome}/drbd-model.py /sbin/drbdadm
      mount --bind ${drbdHome}/drbd-model.py /sbin/drbdsetup
      mount --bind ${drbdHome}/wrapper ${agent}
      drbdadm kernel ${name === 'alpha' ? 'bravo' : 'alpha'} >> ${kernelLog} 2>&1 &
    fi
    exec "$@"`;
  return { ...unit, argv: ['/bin/sh', '-c', script, 'sh', ...unit.argv] };
}

/** Step 3 of the example, on the disk that stands for both copies. */
export async function makeDatabase(host: Host): Promise<void> {
  const script = `cd /; data=/var/lib/database/data; bin=/usr/lib/postgresql/15/bin
    mount /var/lib/shared-disk /var/lib/database
    install -d -o postgres -g postgres -m 700 $data
    runuser -u postgres -- $bin/initdb --no-sync --wal-segsize=1 -D $data
    printf '%s\\n' "listen_addresses = '*'" 'max_wal_size = 4MB' 'min_wal_size = 2MB' >> $data/postgresql.conf
    echo 'host all all 10.77.0.0/24 trust' >> $data/pg_hba.conf
    echo '${makeTable}' | runuser -u postgres -- $bin/postgres --single -D $data postgres
    umount /var/lib/database`;
  await host.execOrThrow(['/bin/sh', '-ec', script], { timeoutMs: 200_000 });
}

/** The path of the calls of handlers with their exit codes, and of the promotions, as the machine sees it. */
export function kernelLogOf(host: Host): string {
  return host.diskPath(kernelLog);
}
