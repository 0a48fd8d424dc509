/** A node finds the data of real processes, and only that. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { projectRoot } from '../lab/project.ts';
import { holdfast, TestCluster } from './cluster.ts';

const soon = { timeout: 120_000, interval: 500 };

/** The number of the system call. */
const MMAP = process.arch === 'x64' ? 9 : 222;

const scripts: Readonly<Record<string, string>> = {
  open: 'exec 3>>/var/lib/open/tables/orders; exec sleep 1000',
  late: 'until [ -e /run/write ]; do sleep 0.2; done; echo 1 >/var/lib/uploads/2027/a.png; exec sleep 1000',
  mapped: `exec perl -e 'open F, "+<", "/var/lib/mapped/index"; syscall($ARGV[0], 0, 4096, 3, 1, fileno(F), 0); print F "x"; close F; sleep 1000' ${MMAP}`,
  quiet: `exec 3>>/var/lib/quiet/quiet.log 4>>/var/lib/quiet/cache/a 5>>/tmp/a 6>>/var/lib/memory/a 7</var/lib/open/tables/orders
while sleep 1; do echo line >&3; done`,
  dovecot: 'exec sleep 1000',
  mariadbd: 'exec 3>>/var/lib/shop/ibdata1; exec sleep 1000',
};

const config = (more = ''): string => `cluster: lab
resources:
  open: { agent: process, with: { command: /var/opt/bin/open } }
  late: { agent: process, with: { command: /var/opt/bin/late, user: www-data } }
  mapped: { agent: process, with: { command: /var/opt/bin/mapped } }
  quiet: { agent: process, with: { command: /var/opt/bin/quiet, directory: /var/lib/quiet } }
${more}`;

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `data${process.pid % 100_000}`,
    hosts: 3,
    config: 'cluster: lab\n',
    async prepare(host) {
      const directories = 'open/tables uploads/2027 mapped quiet/cache memory shop ../opt/bin';
      const setUp = `cd /var/lib; mkdir -p ${directories}; chown -R www-data uploads; mount -t tmpfs none memory
        touch open/tables/orders shop/ibdata1; truncate -s 4096 mapped/index`;
      await host.execOrThrow(['sh', '-ec', setUp]);
      for (const [name, text] of Object.entries(scripts))
        await host.writeFile(`/var/opt/bin/${name}`, `#!/bin/sh\n${text}\n`);
      await host.execOrThrow(['chmod', '-R', '755', '/var/opt/bin']);
    },
  });
  await cluster.configure(config());
});
afterAll(() => cluster?.down());

async function found(): Promise<Readonly<Record<string, readonly string[]>>> {
  const rows = (await cluster.status())?.facts.data?.found ?? [];
  return Object.fromEntries(rows.map(({ resource, paths }) => [resource, paths]));
}

it('finds open and mapped files, later also closed ones, and no logs or caches', async () => {
  const first = { open: ['/var/lib/open'], mapped: ['/var/lib/mapped'] };
  await expect.poll(found, soon).toEqual(first);
  await (await cluster.activeHost('late')).writeFile('/run/write', '');
  await expect.poll(found, soon).toEqual({ ...first, late: ['/var/lib/uploads'] });
});

it('refuses a move, with a command that ends the warning', async () => {
  const owner = await cluster.activeHost('open');
  const run = async (line: string): Promise<string> => {
    const { stdout, stderr } = await owner.exec([
      `${projectRoot}/bin/holdfast`,
      ...line.split(' '),
    ]);
    return (stdout + stderr).replace(/\s+/g, ' ');
  };
  const other = cluster.hosts.find((host) => host !== owner)?.name;
  const command = 'resource set open data=disposable';
  for (const line of [
    'status --all',
    'doctor',
    `simulate --fail ${owner.name}`,
    `resource move open ${other} --dry-run`,
    `resource ban open ${owner.name} --dry-run`,
    `node standby ${owner.name} --dry-run`,
  ]) {
    const output = await run(line);
    expect(output, line).toMatch(/open (?:writes to |has its data only on \w+ \()\/var\/lib\/open/);
    expect(output, line).toContain('holdfast resource set open ');
    expect(output, line).not.toContain('may fail:');
  }
  await holdfast(owner, command.split(' '));
  expect(await run('status --all')).not.toContain('/var/lib/open');
});

it('starts a database on the node with the most data, and keeps it there', async () => {
  const [first, , last] = cluster.hosts;
  await last.execOrThrow(['sh', '-c', 'cd /var/lib/shop; mkdir shop; touch shop/a shop/b shop/c']);
  const db =
    '  db: { agent: process, with: { command: /var/opt/bin/mariadbd --datadir=/var/lib/shop } }';
  await cluster.configure(
    config(`${db}\nrules: [{ prefer: { resource: db, node: ${first.name} } }]\n`),
  );
  expect((await cluster.activeHost('db')).name).toBe(last.name);
  await expect.poll(found, soon).toMatchObject({ db: ['/var/lib/shop'] });
  await expect(holdfast(first, ['node', 'standby', last.name])).rejects.toThrow(
    `db has its data only on ${last.name} (/var/lib/shop)`,
  );
});

it('finds the mailboxes of a server that has written nothing yet', async () => {
  for (const host of cluster.hosts)
    await host.execOrThrow(['sh', '-c', 'mkdir -p /var/vmail/anna/cur; : >/var/vmail/anna/cur/1']);
  await cluster.configure(
    config('  imap: { agent: process, with: { command: /var/opt/bin/dovecot } }\n'),
  );
  await expect.poll(found, soon).toMatchObject({ imap: ['/var/vmail'] });
});
