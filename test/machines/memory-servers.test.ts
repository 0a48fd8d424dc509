/* Debian's own Redis and Mosquitto, judged as for `replicate`, and mended by the printed commands. */

import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { durabilityRefusal } from '../../src/features/volumes/model/durability.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { until } from './machine-cluster.ts';
import { offerPackages } from './wordpress.ts';

let lab: Lab;
let host: Host;
const sh = async (script: string): Promise<string> =>
  String(await host.execOrThrow(['sh', '-ec', script], { timeoutMs: 300_000 })).trim();

beforeAll(async () => {
  const name = `memory-${process.pid % 100_000}`;
  lab = await Lab.up({ name, hosts: ['alpha'], machines: true, owned: true });
  host = lab.host('alpha');
  const packages = ['redis-server', 'mosquitto', 'mosquitto-clients'];
  await offerPackages(lab, host, packages);
  await sh(`apt-get update -q; apt-get install -qy ${packages.join(' ')}`);
  // A machine has no DRBD, so `apply` would stop before this check.
  const contents = `import { serverSettings } from './host/server-settings.ts';
console.log(JSON.stringify(await serverSettings(JSON.parse(process.argv[2]))));`;
  const resolveDir = join(import.meta.dirname, '../../src/features/volumes');
  const { outputFiles } = buildSync({
    stdin: { contents, resolveDir },
    bundle: true,
    write: false,
    platform: 'node',
    format: 'esm',
  });
  await host.writeFile('/srv/settings.mjs', outputFiles[0].text);
  await host.copyIn(process.execPath, '/srv/node');
  await sh('chmod +x /srv/node');
}, 600_000);
afterAll(() => lab?.down());

async function refusalOf(name: string, unit: string, path = `/var/lib/${name}`) {
  const server = { resource: name, name, unit };
  const settings = JSON.parse(await sh(`/srv/node /srv/settings.mjs '${JSON.stringify(server)}'`));
  return durabilityRefusal(server, settings, 'alpha', [path]);
}

async function killAndStart(unit: string, isUp: string): Promise<void> {
  await sh(`systemctl kill -s KILL ${unit}; systemctl stop ${unit}; systemctl start ${unit}`);
  await until('it answers', async () => (await host.exec(['sh', '-c', isUp])).exitCode === 0);
}

test('Redis is refused until it syncs each write, and the repair keeps its data', async () => {
  await sh('systemctl start redis-server; redis-cli set before 1');
  expect(await refusalOf('redis', 'redis-server', '/srv/uploads')).toBeUndefined();
  const { text, hint } = await refusalOf('redis', 'redis-server');
  expect(text).toContain('`appendonly no` and `appendfsync everysec`');
  const [, inFile, live] = /^on alpha: (.*?); if .*?runs: (.*?) \(/.exec(hint) ?? [];
  await sh(`${inFile}; ${live}`);
  expect(await refusalOf('redis', 'redis-server')).toBeUndefined();
  await until('the log is written', async () =>
    /aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0/.test(await sh('redis-cli info')),
  );
  await sh('redis-cli set after 2');
  await killAndStart('redis-server', 'redis-cli ping | grep PONG');
  expect(await sh('redis-cli mget before after')).toBe('1\n2');
});

test('Mosquitto is refused until it saves each change', async () => {
  const { text, hint } = await refusalOf('mosquitto', 'mosquitto');
  expect(text).toContain('`autosave_interval 1800`');
  await sh(`systemctl start mosquitto; ${/^on alpha: (.*?); or,/.exec(hint)?.[1]}`);
  expect(await refusalOf('mosquitto', 'mosquitto')).toBeUndefined();
  await sh('mosquitto_pub -q 1 -r -t door -m open');
  await killAndStart('mosquitto', 'mosquitto_pub -t other -n');
  expect(await sh('mosquitto_sub -t door -C 1 -W 20')).toBe('open');
});
