import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../../lab/host.ts';
import type { Unit } from '../../lab/unit.ts';
import { launcher, makeUsrPrivate, withPrivateUsr } from '../private-usr.ts';
import { installFile } from '../services/example.ts';

/** The site of each host with a database. alpha begins as the primary. */
export const sites: Readonly<Record<string, string>> = { alpha: 'NORTH', bravo: 'SOUTH' };

export const stateDirectory = '/var/lib/hana';

const exe = '/usr/sap/HA1/HDB10/exe';

/** The files of github.com/SUSE/SAPHanaSR, and their places on a host. They are under the GPL, and not in Debian. */
const vendorFiles: Readonly<Record<string, string>> = {
  'ra/SAPHana': '/usr/lib/ocf/resource.d/suse/SAPHana',
  'ra/SAPHanaTopology': '/usr/lib/ocf/resource.d/suse/SAPHanaTopology',
  'srHook/SAPHanaSR.py': '/usr/share/SAPHanaSR/SAPHanaSR.py',
};

const setUp = `set -e
useradd --home-dir ${stateDirectory} --create-home --shell /bin/bash ha1adm
cd ${stateDirectory}
echo 'PATH=${exe}:$PATH' > .bash_profile
echo "$1" > mode; echo "$2" > site; echo "$3" > other
touch data running history unknown-calls
chown -R ha1adm .
chmod 440 /etc/sudoers.d/sap-hana
chmod 755 ${exe}/programs.sh /usr/lib/ocf/resource.d/suse/*
mkdir -p ${exe}/python_support /usr/sap/hostctrl/exe
cd ${exe}
for name in HDB hdbnsutil python sapcontrol sapstartsrv ../HDBSettings.sh /usr/sap/hostctrl/exe/saphostctrl \\
  python_support/landscapeHostConfiguration.py python_support/systemReplicationStatus.py; do
  ln -s ${exe}/programs.sh $name
done
echo 'fullversion: 2.00.059.00 Build 1636704142-1530' > manifest`;

const startService: Unit = withPrivateUsr({
  name: 'sapstartsrv',
  argv: ['runuser', '-u', 'ha1adm', '--', '/usr/bin/python3', `${exe}/database.py`, 'service'],
  env: { SAPSYSTEMNAME: 'HA1' },
});

function vendorFile(name: string): string {
  const path = join(process.env.HOLDFAST_SAPHANASR ?? '/nonexistent', name);
  if (existsSync(path)) return readFileSync(path, 'utf8');
  throw new Error(`set HOLDFAST_SAPHANASR to a checkout of SUSE/SAPHanaSR that has ${name}`);
}

/** Sets a host up as examples/sap-hana/README.md says, with programs in place of HANA. */
export async function prepareForHana(host: Host): Promise<void> {
  const site = sites[host.name];
  if (site === undefined) return;
  await makeUsrPrivate(host);
  for (const [name, path] of Object.entries(vendorFiles)) {
    await host.writeFile(path, vendorFile(name));
  }
  for (const name of ['programs.sh', 'database.py']) {
    await host.writeFile(join(exe, name), readFileSync(join(import.meta.dirname, name), 'utf8'));
  }
  await installFile(host, 'sap-hana', 'sudoers', '/etc/sudoers.d/sap-hana');
  const other = Object.entries(sites).find(([name]) => name !== host.name) ?? [];
  const mode = host.name === 'alpha' ? 'primary' : 'sync';
  await host.execOrThrow(['sh', '-c', setUp, 'sh', mode, site, other.join(' ')]);
  await host.execOrThrow([launcher, 'resource', 'commands', '--install']);
  await host.startUnit(startService);
}

/** Lets sapstartsrv start at each boot, beside the agent of holdfast. */
export function enableWithAgent(host: Host, agent: Unit): void {
  host.enableUnits([startService, agent]);
}

/** The lines of a file of the database, also while its host is off. */
export function linesOf(host: Host, file: 'data' | 'history' | 'unknown-calls'): readonly string[] {
  const text = readFileSync(host.diskPath(join(stateDirectory, file)), 'utf8');
  return text.split('\n').filter((line) => line !== '');
}
