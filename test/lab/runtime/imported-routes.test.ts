import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { importKeepalived } from '../../../src/import/keepalived/import-keepalived.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import { configOf, textFile } from '../../import/keepalived/samples.ts';
import { TwoNetworks } from './network.ts';

const patient = { timeout: 30_000 } as const;

let networks: TwoNetworks;
let script: ChildProcess | undefined;

beforeEach(() => {
  networks = new TwoNetworks();
});
afterEach(() => {
  script?.kill('SIGKILL');
  networks.remove();
});

const ip = (words: string): string => networks.ip(networks.left, ...words.split(' '));
const shown = (): string =>
  ['route show table all proto boot', 'rule show', '-6 rule show'].map(ip).join('');

/** Runs the process that the import writes for these settings of an instance. */
function start(settings: string): ChildProcess {
  const text = `vrrp_instance VI {\ninterface net0\nvirtual_ipaddress {\n10.99.0.50/24\n}\n${settings}\n}\n`;
  const resources = allPrimitives(configOf(importKeepalived([textFile(text)])));
  const command = resources.find(({ id }) => id === 'VI-routes')?.parameters.command ?? '';
  const [program = '', ...words] = networks.in(networks.left);
  script = spawn(program, [...words, 'sh', '-c', command], { stdio: ['ignore', 'ignore', 'pipe'] });
  return script;
}

test('imported routes and rules come back after their device was down, and leave with the resource', async () => {
  ip('route add default via 10.99.0.254 proto static');
  const before = shown();
  const routes = start(`virtual_routes {
0.0.0.0/0 gw 10.99.0.2
src 10.99.0.1 to 198.51.100.0/24 via 10.99.0.2 dev net0 table 100
inet6 2001:db8::/32 dev net0
blackhole 203.0.113.0/24 no_track
203.0.114.0/24 via 10.99.0.2 or 10.99.0.3 metric 5
}
virtual_rules {
from 10.1.0.0/16 table 100
to 2001:db8::/32 table 100 order 500
}`);
  await expect.poll(shown, patient).toContain('500:\tfrom all to 2001:db8::/32 lookup 100');
  const whole = shown();
  expect(whole).toMatch(
    /198\.51\.100\.0\/24[\s\S]*default via 10\.99\.0\.2 [\s\S]*blackhole[\s\S]*2001:db8::\/32 dev[\s\S]*16384:/,
  );
  expect(whole).toMatch(/nexthop via 10\.99\.0\.2 .*\s+nexthop via 10\.99\.0\.3 /);
  const lines = (text: string): readonly string[] =>
    text.replaceAll(' linkdown', '').split('\n').toSorted();
  ip('link set net0 down');
  ip('-6 rule del preference 500');
  ip('link set net0 up');
  await expect.poll(() => lines(shown()), patient).toEqual(lines(whole));
  routes.kill('SIGTERM');
  expect(await once(routes, 'exit')).toEqual([0, null]);
  expect(shown()).toBe(before);
});

test('a route that is impossible fails the resource with the words of the kernel, and leaves nothing', async () => {
  const before = shown();
  const routes = start(
    'virtual_routes {\n198.51.100.0/24 via 10.99.0.2\n203.0.113.0/24 via 10.7.7.7\n}',
  );
  let said = '';
  routes.stderr?.on('data', (data: Buffer) => {
    said += data.toString();
  });
  expect(await once(routes, 'close')).toEqual([1, null]);
  expect(said).toMatch(/^ip route prepend 203\.0\.113\.0\/24 via 10\.7\.7\.7: \S/);
  expect(shown()).toBe(before);
});

test('the route and the rule that keepalived has left go with the resource, and an equal route of the host stays', async () => {
  const all = (): string => `${ip('route show')}${ip('rule show')}`;
  ip('route add 198.51.100.0/24 via 10.99.0.2 proto static');
  const before = all();
  ip('route prepend 198.51.100.0/24 via 10.99.0.2 proto 18');
  ip('rule add from 10.1.0.0/16 table 100 preference 500 protocol 18');
  const routes = start(
    'virtual_rules {\nfrom 10.1.0.0/16 table 100 preference 500\n}\nvirtual_routes {\n198.51.100.0/24 via 10.99.0.2\n}',
  );
  await expect.poll(shown, patient).toContain('198.51.100.0/24');
  routes.kill('SIGTERM');
  await once(routes, 'exit');
  expect(all()).toBe(before);
});
