import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { hostFacts } from '../../src/features/volumes/host/host-facts.ts';
import { refusalOf } from '../../src/features/volumes/model/host-facts.ts';
import { accountRepair } from '../../src/features/volumes/model/owners.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { runCommand } from './support/run-command.ts';
import { configOf } from './support/status-fixture.ts';

let agent: FakeAgent;
const run = (...argv: string[]) => runCommand(agent.socket, ...argv);
const textWith = (keys: string) => `cluster: demo\nresources:\n  app: { ${keys} }\n`;
const unit = 'agent: "systemd:app"';

function store(text: string) {
  agent.text = text;
  agent.config = configOf(text);
}
beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.level = FEATURE_LEVEL;
  store(textWith(unit));
});
afterEach(() => agent.stop());

function check(keys: string) {
  writeFileSync(join(agent.directory, 'new.yaml'), textWith(keys));
  return run('config', 'check', join(agent.directory, 'new.yaml'));
}

test.each([
  ['replicate', `[/srv/${'é'.repeat(60)}]`, 'too long for a volume'],
  ['replicate', '[/etc/pam.d]', 'needed by the host'],
  ['replicate', '[/usr/lib/x86_64-linux-gnu]', 'needed by the host'],
  ['replicate', '[/lib/modules/]', 'needed by the host'],
  ['replicate', '[/etc/ssl]', 'contains /etc/ssl/certs'],
  ['replicate', '{ paths: [/srv/a], storage: /tmp }', 'the system empties /tmp'],
  ['replicate', '{ paths: [/srv/a], storage: /run/x }', 'the system empties /run'],
  ['agent', '"systemd:--help"', 'begins with a dash'],
])('%s: %s is refused, but one that is stored is no obstacle', async (key, value, words) => {
  const keys = key === 'agent' ? `agent: ${value}` : `${unit}, ${key}: ${value}`;
  const refusal = { exitCode: 65, error: expect.stringContaining(words) };
  expect(await check(keys)).toMatchObject(refusal);
  expect(await run('resource', 'set', 'app', `${key}=${value}`)).toMatchObject(refusal);
  store(textWith(keys));
  expect((await run('resource', 'set', 'app', 'restarts=2')).error).toBe('');
});

test('the usual directories of data are accepted', async () => {
  const paths = '/var/lib/mysql, /etc/letsencrypt, /usr/share/wordpress, /library, /srv/été';
  const keys = `${unit}, replicate: { paths: [${paths}], storage: /tmpdata }`;
  expect((await check(keys)).error).toBe('');
});

test('a host reports a storage that is in memory', async () => {
  expect((await hostFacts({ paths: [], storage: '/proc/self/root/dev/shm/x' })).room).toContain(
    'is in memory',
  );
});

test('paths and names are quoted in the commands of a refusal', () => {
  const path = '/srv/a b;$(c)';
  const directories = [{ path, kind: 'missing', usedMb: 0, owners: [] }];
  const facts = { missing: [], module: '8.4.11', room: 9999, directories, accounts: {} };
  const refusal = refusalOf({ paths: [path] }, undefined, [{ node: 'alpha', facts }]);
  expect(refusal?.hint).toContain(`mkdir -p '${path}'`);
  expect(accountRepair('alpha', 'user pc$', 120, undefined)).toContain("useradd -u 120 'pc$'");
});
