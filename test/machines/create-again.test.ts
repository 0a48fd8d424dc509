/** `cluster create` from one running server, with a file that has mistakes at first. Each test continues where the previous one has ended. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { script } from '../kernels/script.ts';
import { Lab } from '../lab/lab.ts';
import { holdfast, install, TestPackages } from './machine-cluster.ts';
import { PageReader } from './page-reader.ts';

const create =
  'holdfast cluster create -f site.yaml --nodes alpha,bravo --install --package holdfast_*.deb';
const nginxPid = 'systemctl show --value -p MainPID nginx';
const site = ({ ip = '10.77.0.110', port = 8080, tested = 'nginx -t', keys = '' } = {}) => `
cluster: shop
resources:
  ip: { agent: address, with: { ip: ${ip}/24 } }
  web:
    agent: systemd:nginx
    health: http://:${port}/
    files: { paths: [/etc/nginx], test: ${tested} }
groups:
  site: { members: [ip, web], ${keys || 'overlap: allowed, warm-standby: true'} }
`;
let lab: Lab;
let page: PageReader;

async function typeWith(file: string, command: string, exitCode = 0): Promise<string> {
  await lab.host('alpha').writeFile('/srv/site.yaml', file);
  return await page.type('alpha', command, exitCode);
}

beforeAll(async () => {
  const { deb } = await new TestPackages().current();
  const name = `again-${process.pid % 100_000}`;
  lab = await Lab.up({ name, hosts: ['alpha', 'bravo'], machines: true, owned: true });
  page = new PageReader(lab, 'application.md');
  await Promise.all([install(lab.host('alpha'), deb), page.prepare(deb)]);
  await script(
    lab.host('alpha'),
    `mkdir /srv/shop; echo shop >/srv/shop/index.html
    echo 'server { listen 8080; root /srv/shop; location / { return 200 open; } }' >/etc/nginx/conf.d/shop.conf
    systemctl start nginx`,
  );
}, 900_000);
afterAll(() => lab?.down());

test('the preflight does not say that the second server would lack a replicated directory', async () => {
  const lack = 'would lack /srv/shop';
  expect(await typeWith(site(), `${create} --dry-run`)).toContain(lack);
  const replicated = site({ keys: 'replicate: [/srv/shop]' });
  const output = await typeWith(replicated, `${create} --dry-run`, 111);
  expect(output).toContain('has no kernel module drbd');
  expect(output).not.toContain(lack);
}, 300_000);

test('the same command takes a corrected file after the health check has failed', async () => {
  const pid = await script(lab.host('alpha'), nginxPid);
  const wrong = site({ port: 8081, tested: 'nginx --test' });
  expect(await typeWith(wrong, create, 112)).toContain('has not passed its health check');
  expect(await typeWith(site(), create)).toContain('cluster shop is ready');
  expect(await holdfast(lab.host('bravo'), 'config', 'show')).toContain('test: nginx -t');
  await page.until('bravo', 'curl -s localhost:8080 || true', 'open');
  await page.untilCalm();
  expect(await script(lab.host('alpha'), nginxPid)).toBe(pid);
}, 600_000);

test('a script that applies a mistyped address leaves the site at the previous one', async () => {
  const apply = 'holdfast apply -f site.yaml --wait';
  const output = await typeWith(site({ ip: '10.78.0.110' }), apply, 113);
  expect(output).toContain('it waits, because ip cannot start on');
  expect(await page.type('client', 'curl -s 10.77.0.110:8080')).toBe('open');
  await typeWith(site({ ip: '10.77.0.111' }), apply);
  expect(await page.type('client', 'curl -s 10.77.0.111:8080')).toBe('open');
  await page.untilCalm();
}, 300_000);
