import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hangMount } from '../lab/hanging-mount.ts';
import { Lab } from '../lab/lab.ts';
import { nodePath, projectRoot } from '../lab/project.ts';
import { holdfast, TestCluster } from './cluster.ts';
import { builtPrograms } from './programs.ts';

const share = '/var/share';
const quick = 'start: { timeout: 3s }, stop: { timeout: 3s }, monitor: { timeout: 3s }';
/** More than the agent has threads. */
const many = Array.from({ length: 26 }, (_, at) => `report${at}`);

const base = `cluster: lab
resources:
  db: { agent: process, with: { command: sleep 778201 } }
`;
const fencing = `fencing:
  devices:
    power: { agent: ${share}/fence, nodes: [alpha] }
`;
const config = `${base}  program: { agent: process, with: { command: ${share}/program }, ${quick} }
  ready: { agent: process, with: { command: sleep 778202, ready: ${share}/ready }, ${quick} }
  socket: { agent: process, with: { command: sleep 778204, ready: "unix:${share}/app.sock" }, ${quick} }
  script: { agent: "lsb:linked", ${quick} }
  vendor: { agent: "ocf:vendor:app", ${quick} }
  state: { agent: "ocf:own:app", with: { pidfile: ${share}/app.pid } }
${many.map((name) => `  ${name}: { agent: process, with: { command: sleep 778203, directory: ${share}/${name} }, ${quick} }`).join('\n')}
tasks:
  export: { run: "true", schedule: "0 0 1 1 *", directory: ${share}/export }
alerts:
  script: { script: ${share}/alert, timeout: 3s }
  hook: { webhook: ${share}/address, timeout: 3s }
discovery: { tokens: ${share}/tokens }
coordination: { directory: ${share}/tree, super-user: ${share}/super }
options: { disks: ${share}/data }
`;

const ownAgent = `#!/bin/sh
case $1 in
  start) touch /run/app ;;
  stop) rm -f /run/app ;;
  monitor) [ -e /run/app ] || exit 7 ;;
esac
`;

it('a hanging mount fails the resources that name it, and no other', async () => {
  const cluster = await TestCluster.up({
    name: `sleep-${process.pid % 100_000}`,
    hosts: 1,
    config: base,
  });
  onTestFinished(() => cluster.down());
  const host = cluster.host('alpha');
  await cluster.untilCalm();
  await host.writeFile('/run/app-agent', ownAgent);
  const prepare = `set -e; mkdir -p ${share}; ln -s ${share}/script /etc/init.d/linked
    mount -n -t tmpfs -o mode=755 agents /usr/lib/ocf/resource.d; cd /usr/lib/ocf/resource.d
    ln -s ${share}/vendor vendor; install -D /run/app-agent own/app`;
  await host.execOrThrow(['sh', '-c', prepare]);
  const release = await hangMount(host, share);
  onTestFinished(release);
  const pidOf = async (line: string): Promise<string> =>
    (await host.exec(['pgrep', '-f', line])).stdout;
  const agent = await pidOf('/agent[.]js');
  await cluster.configure(config);

  const failing = ['program', 'ready', 'socket', 'script', 'vendor', ...many];
  const { facts } = await cluster.until(
    'all have failed',
    (status) => failing.every((id) => status.facts.failures.some((it) => it.instance === id)),
    { timeoutMs: 40_000 },
  );
  for (const { instance, reason } of facts.failures) expect(reason, instance).toContain(share);
  expect(facts.instances).toContainEqual(
    expect.objectContaining({ instance: 'state', role: 'started' }),
  );

  const cli = [nodePath, join(await builtPrograms(), 'cli.js')];
  const said = async (...argv: string[]): Promise<string> => {
    const { stdout, stderr } = await host.exec([...cli, ...argv]);
    return stdout + stderr;
  };
  const [task, alert, device] = await Promise.all([
    said('task', 'run', 'export', '--wait'),
    said('alert', 'test', 'script'),
    cluster.configure(config + fencing).catch(String),
  ]);
  expect(task).toContain(`${share}/export does not answer`);
  expect(alert).toContain(`${share}/alert does not answer`);
  expect(device).toContain(`${share}/fence does not answer`);
  expect(await said('resource', 'agents')).toContain('ocf:own:app');
  const trouble = async (): Promise<string> => String((await cluster.status())?.trouble);
  await expect.poll(trouble, { timeout: 30_000 }).toContain(`${share}/tokens does not answer`);

  const former = await pidOf('^sleep 778201');
  await host.execOrThrow(['kill', former.trim()]);
  const isBack = async (): Promise<boolean> => !['', former].includes(await pidOf('^sleep 778201'));
  await expect.poll(isBack, { timeout: 10_000 }).toBe(true);
  expect(await pidOf('/agent[.]js')).toBe(agent);

  await release();
  await host.execOrThrow(['mkdir', `${share}/report0`]);
  await holdfast(host, ['resource', 'cleanup', 'report0']);
  await expect.poll(() => pidOf('^sleep 778203'), { timeout: 20_000 }).not.toBe('');
}, 180_000);

it('calls give the same answers on a mount that may hang as on one that cannot', async () => {
  const lab = await Lab.up({ name: `paths-${process.pid % 100_000}`, hosts: 1, owned: true });
  onTestFinished(() => lab.down());
  const host = lab.host('alpha');
  const program = `
    const { UserPaths } = await import(process.argv[1] + '/user-paths.ts');
    const { foreignMount } = await import(process.argv[1] + '/mounts.ts');
    const paths = new UserPaths(60_000);
    const facts = (it) => it && [it.mode, it.uid, it.gid, it.mode >> 12 === 8 && [it.size, it.mtimeMs]];
    const calls = { stat: facts, lstat: facts, realPath: String, read: String, readSecret: String, list: (it) => it.toSorted() };
    console.log(foreignMount(process.cwd()) === undefined ? 'own' : 'foreign');
    for (const name of ['.', 'secret', 'open', 'link', 'a b', 'none', 'open/below']) {
      for (const [call, show] of Object.entries(calls)) {
        const answer = await paths[call](process.cwd() + '/' + name).then(show, (it) => it.code ?? it.kind);
        console.log(call, name, JSON.stringify(answer)?.replace(process.cwd(), ''));
      }
    }
    console.log((await paths.space('.')).blocks > 0);`;
  const script = `set -e; mkdir -m 755 "$1"; cd "$1"; shift; echo word >secret; chmod 600 secret; echo text >open
    touch -d @1000000000.5 secret open; ln -s secret link; mkdir 'a b'; exec "$@"`;
  const node = [
    nodePath,
    '--input-type=module',
    '-e',
    program,
    join(projectRoot, 'src/runtime/user-paths'),
  ];
  const answersIn = async (directory: string): Promise<readonly string[]> =>
    (await host.execOrThrow(['sh', '-c', script, 'sh', directory, ...node])).split('\n');
  const [own, ...usual] = await answersIn('/run/paths');
  const [foreign, ...found] = await answersIn('/var/paths');
  expect([own, foreign]).toEqual(['own', 'foreign']);
  expect(usual).toContain('readSecret secret "word\\n"');
  expect(found).toEqual(usual);
}, 60_000);
