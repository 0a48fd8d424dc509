/** FRR as the router, with the lines of the manual. alpha has BIRD 2.0, and beta BIRD 3. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { prepareAsRoot, routerPackages } from '../../build/prepare.ts';
import { problemsOf } from '../../src/api/problems.ts';
import { birdFile, birdSocket } from '../../src/features/bgp/model.ts';
import { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';
import { holdfast, TestCluster } from './cluster.ts';
import { mountNewerPrograms } from './newer-programs.ts';

const manual = readFileSync(join(projectRoot, 'docs/guides/bgp.md'), 'utf8');
const routerLines = (/^ {4}router bgp .*?\n\n/ms.exec(manual)?.[0] ?? '').replaceAll(
  '192.0.2.',
  '10.77.0.',
);
const empty = 'cluster: lab\noptions: { loss-limit: 0, detect: { min: 4s, max: 8s } }\n';
const config = `${empty}bgp:
  router: { at: 10.77.0.3, as: 65000, local-as: 65010, multihop: 3, bfd: 1s, password: secret://bgp }
resources:
  ip: { agent: address, with: { ip: 203.0.113.5, via: bgp } }
`;
const soon = { timeout: 90_000, interval: 1000 };

let lab: Lab;
let cluster: TestCluster;

function vtysh(lines: string): Promise<string> {
  const words = lines.split('\n').flatMap((line) => (line.trim() ? ['-c', line.trim()] : []));
  return lab.host('router').execOrThrow(['vtysh', ...words]);
}

async function problems(): Promise<string> {
  const found = problemsOf((await cluster.status()) ?? expect.fail('no status'));
  return found.flatMap(({ code, text }) => (code.startsWith('bgp-') ? text : [])).join('\n');
}

async function sessionsOfBfd(): Promise<number> {
  return (await vtysh('show bfd peers brief')).match(/\bup\b/g)?.length ?? 0;
}

beforeAll(async () => {
  await prepareAsRoot({ packages: routerPackages });
  const nodes = ['alpha', 'beta'];
  lab = await Lab.up({
    name: `frr-${process.pid % 100_000}`,
    hosts: [...nodes, 'router'],
    owned: true,
  });
  const router = lab.host('router');
  await mountNewerPrograms(lab.host('beta'));
  const setUp = `cp -a "$0/etc/passwd" "$0/etc/group" "$0/etc/frr" /etc
    cp "$0/etc/pam.d/frr" /etc/pam.d
    install -d -o frr -g frr /run/frr /var/lib/frr`;
  await router.execOrThrow(['sh', '-ec', setUp, await mountNewerPrograms(router)]);
  for (const name of ['mgmtd', 'zebra', 'bfdd', 'bgpd']) {
    await router.startUnit({ name, argv: [`/usr/lib/frr/${name}`, '--limit-fds', '1024'] });
    await router.execOrThrow(['sh', '-c', `until [ -S /run/frr/${name}.vty ]; do sleep 0.1; done`]);
  }
  await vtysh(
    `configure\n${routerLines.replace('multihop 255', 'multihop 3')}neighbor nodes password sesame`,
  );
  cluster = await TestCluster.among(lab, nodes, empty);
  await holdfast(lab.host('alpha'), ['secret', 'set', 'bgp'], { input: 'sesame' });
  await cluster.configure(config);
});
afterAll(() => lab?.down());

test('status names the setting that BFD over several hops needs, and that repairs it', async () => {
  await expect
    .poll(problems, soon)
    .toMatch(/does not answer BFD from alpha and beta.*ebgp-multihop 255/);
  expect(await sessionsOfBfd()).toBe(0);
  await vtysh(`configure\n${routerLines}`);
  await expect.poll(sessionsOfBfd, soon).toBe(2);
  await expect.poll(problems, soon).toBe('');
  await expect.poll(() => vtysh('show ip route bgp'), soon).toContain('203.0.113.5/32');
});

test.each(['alpha', 'beta'])('BIRD on %s has no warning about the password', async (name) => {
  const host = lab.host(name);
  expect(await host.readFile(birdFile)).toContain('sesame');
  expect(await host.exec(['bird', '-p', '-c', birdFile])).toMatchObject({
    exitCode: 0,
    stderr: '',
  });
  expect(host.unitLog('holdfast')).not.toContain('does not accept');
});

test('the session returns after a downgrade of BIRD', async () => {
  const beta = lab.host('beta');
  await beta.execOrThrow(['sh', '-ec', 'umount -nl /usr; kill $(pgrep -x bird)']);
  await expect.poll(() => beta.readFile(birdFile), soon).not.toContain('authentication');
  const ask = ['birdc', '-s', birdSocket, 'show', 'protocols'];
  await expect.poll(() => beta.execOrThrow(ask), soon).toMatch(/BIRD 2\..*Established/s);
});
