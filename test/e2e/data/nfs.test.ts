import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { PowerController } from '../../lab/power-controller.ts';
import { TestCluster } from '../cluster.ts';
import { exampleConfig, exampleHosts, installFile } from '../services/example.ts';
import { MountWatch, SharedDisk, withSharedDisk } from '../services/shared-disk.ts';
import { DataTrial, type Takeover } from './data-trial.ts';
import { hostRunning } from './host-running.ts';
import { LockedFile, nfsStatus } from './locked-file.ts';
import { nfsUser } from './nfs-connection.ts';

const address = '10.77.0.120';
const journalPath = ['files', 'journal'] as const;

let cluster: TestCluster;
let power: PowerController;
let disk: SharedDisk;
let watch: MountWatch;
let journal: LockedFile;
let trial: DataTrial;

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `nfs-${process.pid % 100_000}`,
    hosts: exampleHosts,
    config: withSharedDisk(exampleConfig('nfs')),
    prepare: async (host) => {
      await PowerController.install(host);
      await installFile(host, 'nfs', 'ganesha.conf', '/etc/ganesha/ganesha.conf');
      await host.execOrThrow(['mkdir', '-p', '/var/lib/files']);
    },
    outside: async (lab) => {
      power = await PowerController.start(lab);
      disk = await SharedDisk.make(lab);
      const steps = `mount /dev/disk/by-id/shared-disk /var/lib/files
        install -d -o ${nfsUser} -g ${nfsUser} /var/lib/files/export
        umount /var/lib/files`;
      await lab.host('alpha').execOrThrow(['sh', '-ec', withSharedDisk(steps)]);
    },
  });
  watch = new MountWatch(cluster.lab);
  journal = new LockedFile(cluster.lab, address, journalPath);
  trial = new DataTrial(cluster, {
    clients: [journal, { write: copyFile }],
    serving: (except) => hostRunning(cluster, 'ip', except),
    rejoin: async () => {
      await cluster.untilCalm();
    },
    read,
  });
});
afterAll(async () => {
  await trial?.stop();
  await watch?.stop();
  await power?.stop();
  await cluster?.down();
  disk?.remove();
});

/** Runs a program of libnfs-utils; `%` stands before a path in the export. */
async function libnfs(...words: readonly string[]): Promise<string> {
  const url = (path: string): string =>
    `nfs://${address}/files${path}?version=4&uid=${nfsUser}&gid=${nfsUser}`;
  const argv = words.map((word) => (word.startsWith('%') ? url(word.slice(1)) : word));
  const { exitCode, stdout, stderr } = await cluster.lab.execOutside(argv, { timeoutMs: 10_000 });
  if (exitCode !== 0) throw new Error(`${words.join(' ')}: ${stderr || 'no answer'}`);
  return stdout;
}

/** Each entry of this client is a file, with the entry as its name and its text. */
async function copyFile(entry: string): Promise<undefined> {
  const source = join(cluster.lab.directory, 'entry');
  writeFileSync(source, entry);
  await libnfs('nfs-cp', source, `%/${entry}`);
}

async function read(): Promise<readonly string[]> {
  const lines = (await libnfs('nfs-cat', '%/journal')).split('\n');
  const files = [...(await libnfs('nfs-ls', '%')).matchAll(/ (\d+) (\S+)$/gm)];
  const complete = files.filter(([, size, name]) => Number(size) === name?.length);
  return [...lines, ...complete.map(([, , name = '']) => name)];
}

async function expectNothingLost(fault: () => Promise<Takeover>): Promise<Takeover> {
  const { reclaims } = journal;
  const takeover = await fault();
  expect(journal.reclaims).toBe(reclaims + 1);
  const copies = (): number => trial.confirmed.filter(({ entry }) => entry.startsWith('1-')).length;
  await expect.poll(copies).toBeGreaterThan(copies());
  expect(await trial.lost()).toEqual([]);
  expect(watch.twice).toEqual([]);
  return takeover;
}

function wasFenced({ name }: Host, since: number): boolean {
  return power.requests.slice(since).some(({ plug, action }) => plug === name && action === 'off');
}

describe('examples/nfs keeps all confirmed writes, file handles and locks', () => {
  it('in a planned move', async () => {
    const since = power.requests.length;
    const { from } = await expectNothingLost(() => trial.plannedMove());
    expect(wasFenced(from, since)).toBe(false);
  });

  it('when the server loses its power', async () => {
    await expectNothingLost(() => trial.powerOff());
  });

  it('when the server is cut off from the other nodes, and is fenced', async () => {
    const since = power.requests.length;
    const { from } = await expectNothingLost(() => trial.partition());
    expect(wasFenced(from, since)).toBe(true);
  });

  it('when the server hangs', async () => {
    const hang = (host: Host): Promise<string> =>
      host.execOrThrow(['sh', '-c', 'kill -STOP "$(cat /run/ganesha.pid)"']);
    await expectNothingLost(() => trial.takeover(hang, async () => {}));
  });

  it('and still refuses the lock to another client', async () => {
    await trial.untilWrites();
    const rival = new LockedFile(cluster.lab, address, journalPath);
    await expect(rival.write('rival')).rejects.toMatchObject({ status: nfsStatus.denied });
  });
});
