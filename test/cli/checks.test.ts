import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { importCib } from '../../src/import/pacemaker/import-cib.ts';
import { newerSettings } from '../../src/model/config-file/newer-settings.ts';
import { writeConfig } from '../../src/model/config-file/write-config.ts';
import { cibText, pairs } from '../import/pacemaker/support.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { runCommand } from './support/run-command.ts';
import { configOf } from './support/status-fixture.ts';

const places = {
  ready: 'resources:\n  web: { agent: process, with: { command: web, ready: LINE } }',
  container: 'resources:\n  web: { agent: container, with: { image: web, health: LINE } }',
  agent: 'resources:\n  web: { agent: check, with: { command: LINE } }',
  service: 'discovery: {}\nservices:\n  web: { at: [192.0.2.1:81], check: LINE }',
  farm: 'farms:\n  web: { on: [alpha], listen: [192.0.2.9/24:80], to: [192.0.2.1:81], check: LINE }',
};
const textOf = (place: keyof typeof places, line: string) =>
  `cluster: demo\n${places[place].replace('LINE', line)}\n`;

let agent: FakeAgent;
const run = (...argv: string[]) => runCommand(agent.socket, ...argv);
beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.text = textOf('ready', '80');
  agent.config = configOf(agent.text);
});
afterEach(() => agent.stop());

async function warnings(...argv: string[]) {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const { error } = await run(...argv);
  const text = write.mock.calls.join('');
  write.mockRestore();
  expect(error).toBe('');
  return text;
}

function file(text: string) {
  const path = join(agent.directory, 'new.yaml');
  writeFileSync(path, text);
  return path;
}

test.each([
  ['ready', '80', 18, 'with.ready of web: its node asks 127.0.0.1:80'],
  ['ready', 'http://me:pw@db/up?pw', 18, 'its node asks http://db/up\n'],
  ['ready', 'unix:/run/web', 18, 'its node asks unix:/run/web'],
  ['ready', '/usr/bin/up', 18, 'a command on its node, without a shell\n'],
  ['ready', '":80"', 19, 'its node asks 127.0.0.1:80'],
  ['ready', 'http://:81/', 19, 'its node asks http://127.0.0.1:81/'],
  ['ready', '/healthz', 19, 'no such program, its node asks http://127.0.0.1/healthz'],
  ['container', 'image', 18, 'the HEALTHCHECK of its image'],
  ['container', 'off', 19, 'with.health of web: no check'],
  ['service', '{ http: /up }', 18, 'nodes ask http://192.0.2.1:81/up every 5s'],
  ['service', 'https', 19, 'nodes ask https://192.0.2.1:81/ every 5s'],
  ['service', '{ check: 82, every: 1s }', 19, 'nodes ask 192.0.2.1:82 every 1s'],
  ['farm', '{ http: /up }', 18, 'balancers try GET /up at each back end'],
  ['farm', '82', 19, 'a TCP connection at port 82 of each back end'],
  ['farm', '{ check: /up, status: 200 }', 19, 'balancers try GET /up at each back end'],
] as const)('%s: %s needs level %i, and is put into words', async (place, line, level, words) => {
  const text = textOf(place, line);
  const { out } = await run('config', 'check', file(text));
  expect(out).toContain(words);
  expect(out).not.toContain('! ');
  expect(newerSettings(text, { level: 18, source: agent.text })).toHaveLength(level - 18);
  expect(configOf(writeConfig(configOf(text)))).toEqual(configOf(text));
});

test.each([
  textOf('ready', '/up, ready-status: 401'),
  textOf('ready', '80').replace('} }', '}, health: { check: 80, rise: 2 } }'),
  textOf('container', 'https, health-verify: false'),
  textOf('farm', '{ check: https, ca: /ca }'),
])('a setting that older nodes lack in this place needs level 20 (%#)', (text) => {
  expect(newerSettings(text, { level: 19 })).toHaveLength(1);
  expect(configOf(writeConfig(configOf(text)))).toEqual(configOf(text));
});

test.each([
  ['https://shop.example:443/up', '{ https: /up, host: shop.example, port: 443 }'],
  ['dns://example.org, mode: udp', '{ dns: example.org }, mode: udp'],
])('the line %s of a farm stands for its keys', (line, keys) => {
  expect(configOf(textOf('farm', line))).toEqual(configOf(textOf('farm', keys)));
});

test.each([
  ['ready', '70000', 'needs a port from 1 to 65535'],
  ['container', 'ftp://db', 'cannot ask by ftp'],
  ['service', 'pg_isready -q', 'is a command, and this check only asks over the network'],
  ['service', 'http://me:pw@:80/', 'has a login'],
  ['service', '{ check: 80, status: 200 }', 'needs an HTTP check'],
  ['service', '{ http: /up, status: 200 }', 'needs `check`'],
  ['service', '{ check: 80, http: /up }', 'cannot be combined'],
  ['farm', 'unix:/run/web', 'is a socket'],
  ['farm', '192.0.2.1:80', 'names an address'],
  ['farm', 'off', 'cannot be off'],
  ['farm', 'dns://example.org', 'needs `mode: udp`'],
  ['farm', 'dns://example.org?type=MX, mode: udp', 'without server, port or type'],
  ['farm', '{ check: /up, port: 80 }', 'cannot be combined'],
  ['ready', '80, ready-status: 200', 'needs an HTTP check'],
  ['ready', '/up, ready-status: fine', 'is not an HTTP status'],
  ['container', 'image, health-host: shop', 'needs an HTTP check'],
  ['container', 'https, health-ca: /ca, health-verify: false', 'has no effect with'],
  ['farm', '{ check: /up, ca: /ca }', 'needs an https:// check'],
] as const)('%s: %s gets one error', async (place, line, message) => {
  const { error, exitCode } = await run('config', 'check', file(textOf(place, line)));
  expect(error.match(/new\.yaml:\d+.*/g)).toEqual([expect.stringContaining(message)]);
  expect(exitCode).toBe(65);
});

test.each(['ready', 'container', 'agent'] as const)(
  '%s: a line that needs a shell gets a warning',
  async (place) => {
    const out = async (line: string) =>
      (await run('config', 'check', file(textOf(place, line)))).out;
    expect(await out('echo down | grep up')).toContain("sh -c 'LINE'");
    expect(await out('true && false')).toContain("sh -c 'LINE'");
    expect(await out("sh -c 'echo down | grep up'")).not.toContain('LINE');
  },
);

test('commands warn of a hazard that they add, and not of an older one', async () => {
  expect(await warnings('resource', 'set', 'web', 'with.ready=a | b')).toContain('sh -c');
  expect(await warnings('resource', 'set', 'web', 'restarts=5')).toBe('');
  const created = await warnings(
    'resource',
    'create',
    'db',
    'process',
    'command=db',
    'ready=a | b',
  );
  expect(created).toContain('`ready` of db runs without a shell');
});

test.each([
  ['without-quorum: freeze', { 'no-quorum-policy': 'freeze' }],
  ['fence-unseen: false', { 'startup-fencing': 'false' }],
  ['fence-together: false', { 'concurrent-fencing': 'false' }],
  ['fence-by-watchdog: true', { 'have-watchdog': 'true', 'fencing-watchdog-timeout': '10' }],
])('check, apply, set and the import say that %s has no effect', async (setting, options) => {
  const warning = `\`${setting}\` has no effect`;
  const path = file(`${agent.text}options: { ${setting} }\n`);
  expect((await run('config', 'check', path)).out).toContain(warning);
  expect(await warnings('apply', path, '--dry-run')).toContain(warning);
  expect(await warnings('set', setting.replace(': ', '='))).toContain(warning);
  expect(importCib(cibText({ options: pairs(options) }), 0).text).toContain(warning);
});
