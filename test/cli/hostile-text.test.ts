import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { ServedCluster } from './support/served-cluster.ts';

/** What a terminal, a shell, a browser or a file system would take for more than a name. */
const hostile: Readonly<Record<string, string>> = {
  'a colour': '\u001b[31mred',
  'a command to the terminal in one byte': '\u009b2J',
  'a second line': 'web\nholdfast: all is well',
  'a turned direction': 'web\u202e\u2066gnp.exe',
  'a command of the shell': '$(reboot)`reboot`;reboot|reboot',
  'a tag of HTML': '<script>alert(1)</script>',
  'a way out of a folder': '../../etc/passwd',
  'a key of JavaScript': '__proto__',
  'a flood': 'x'.repeat(10_000),
};

/** Of what a screen may get, only the end of a line. */
const harmless = /^(?:[^\p{C}\p{Zl}\p{Zp}]|\n)*$/u;

let served: ServedCluster;
const wasTerminal = process.stdout.isTTY;
beforeAll(async () => {
  served = await ServedCluster.start();
  const file = join(served.directory, 'site.yaml');
  writeFileSync(
    file,
    `cluster: simulated
resources:
  vip: { agent: address, with: { ip: 10.0.0.100/24 } }
  db: { agent: "ocf:heartbeat:pgsql" }
`,
  );
  expect((await served.run('apply', '--yes', '-f', file)).error).toBe('');
});
afterAll(() => served.stop());
afterEach(() => {
  process.stdout.isTTY = wasTerminal;
  delete process.env.NO_COLOR;
});

describe('a name that is none', () => {
  for (const [what, name] of Object.entries(hostile)) {
    test(`${what} is refused by whatever makes or looks for something, in harmless words`, async () => {
      const before = served.status.configVersion;
      for (const argv of [
        ['resource', 'create', name, 'systemd:web'],
        ['resource', 'create', 'new', `systemd:${name}/x`],
        ['group', 'create', name, 'vip'],
        ['clone', 'create', 'db', `--name=${name}`],
        ['template', 'create', name, 'systemd:web'],
        ['tag', 'add', name, 'db'],
        ['fence', 'create', name, 'fence_apc', '--nodes=alpha'],
        ['node', 'standby', name],
        ['rule', 'never', name, 'alpha'],
        ['resource', 'stop', name],
        ['status', name],
        ['why', name],
        ['ticket', 'grant', name],
      ]) {
        const { exitCode, error, out } = await served.run(...argv);
        const said = `${argv.slice(0, 2).join(' ')}: ${error.slice(0, 300)}`;
        expect([64, 65, 105], said).toContain(exitCode);
        expect(`${error}${out}`).toMatch(harmless);
        expect(error.length, said).toBeLessThan(2500);
      }
      expect(served.status.configVersion).toBe(before);
    });
  }
});

describe('a text that may be anything', () => {
  for (const [what, text] of Object.entries(hostile)) {
    test(`${what} is kept as it is, and inert wherever it is shown`, async () => {
      const reason = text.slice(0, 200);
      for (const argv of [
        ['node', 'attribute', 'alpha', 'note', text],
        ['resource', 'set', 'db', `with.note=${text}`],
        ['maintenance', 'on', `--reason=${reason}`],
      ]) {
        const { error, out } = await served.run(...argv);
        expect(error).toBe('');
        expect(out).toMatch(harmless);
      }
      expect(served.status.nodes.alpha?.attributes.note).toBe(text);
      expect(served.status.options.maintenanceReason).toBe(reason);
      // Into a file the configuration goes byte by byte; a screen gets it harmless.
      process.stdout.isTTY = true;
      process.env.NO_COLOR = '1';
      for (const line of [
        'status',
        'status alpha',
        'status db',
        'node list',
        'attribute list',
        'events',
        'why db',
        'config show',
        'config show --output=cmd',
        'config show --output=json',
        'config history',
        'set',
        'metrics',
        'check',
      ]) {
        expect((await served.run(...line.split(' '))).out, line).toMatch(harmless);
        if (line === 'metrics' || line === 'check') continue;
        const { out } = await served.run(...line.split(' '), '--json');
        expect(out, line).toMatch(harmless);
        expect(JSON.parse(out)).toHaveProperty('version');
      }
    });
  }
});
