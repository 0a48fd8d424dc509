import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { changeConfig } from '../../src/cli/changes/change.ts';
import { ControlClient } from '../../src/client/control-client.ts';
import { ServedCluster } from './support/served-cluster.ts';

/** Of each of two: a thousand in all. */
const ROUNDS = 150;

const text = `# The shop.   Written by hand,  with odd spaces.
cluster: simulated

options: {stickiness: 5} # stays where it is
resources:
    web: {agent: "systemd:nginx",   monitor: {every: 10s}}   # nginx
    db:
        # the old one
        agent: 'systemd:postgresql'
tags: {edge: [web]}
`;

let served: ServedCluster;
beforeAll(async () => {
  served = await ServedCluster.start();
});
afterAll(() => served.stop());

describe('a text that was applied', () => {
  const forms: Readonly<Record<string, string>> = {
    'as people write it': text,
    'with the line ends of Windows': text.replaceAll('\n', '\r\n'),
    'with a byte order mark': `\ufeff${text}`,
    'without an end of its last line': text.trimEnd(),
    'with letters of the world': `${text}# Schöne Grüße, 世界, 👋🏽\n`,
  };

  for (const [name, form] of Object.entries(forms)) {
    test(`${name}: comes back byte by byte, and a command touches its own line only`, async () => {
      const file = join(served.directory, 'form.yaml');
      writeFileSync(file, form);
      expect((await served.run('apply', '--yes', '-f', file)).error).toBe('');
      expect((await served.run('config', 'show')).out).toBe(form);
      expect((await served.run('apply', '-f', file)).out).toMatch(/^unchanged/);

      expect((await served.run('set', 'stickiness=7')).error).toBe('');
      const { out } = await served.run('config', 'show');
      expect(out).toBe(form.replace('stickiness: 5', 'stickiness: 7'));
    });
  }

  test.each([
    [
      'another encoding',
      Buffer.from(`${text}# Gr\u00fc\u00dfe\n`, 'latin1'),
      'not a text in UTF-8',
    ],
    ['tabs for spaces', Buffer.from(text.replace('    db', '\tdb')), 'tab'],
    ['a program', Buffer.from([0x7f, 0x45, 0x4c, 0x46, 2, 1, 1, 0, 0, 0]), ''],
  ])('%s is refused in words', async (_, bytes, words) => {
    const file = join(served.directory, 'odd.yaml');
    writeFileSync(file, bytes);
    for (const line of [`config check ${file}`, `apply -f ${file}`]) {
      const { exitCode, error } = await served.run(...line.split(' '));
      expect(exitCode, error).toBe(65);
      expect(error).toContain(words);
    }
  });
});

describe('two who change the same configuration simultaneously', () => {
  beforeEach(async () => {
    const file = join(served.directory, 'both.yaml');
    writeFileSync(file, `${text}nodes: {alpha: {attributes: {ann: "0", ben: "0", both: "0"}}}\n`);
    expect((await served.run('apply', '--yes', '-f', file)).error).toBe('');
  });

  /** Counts one's own number and a common one, `ROUNDS` times. */
  async function count(host: number, by: string): Promise<void> {
    const socket = served.socket(host);
    const client = new ControlClient({ socket, by, timeoutMs: 60_000 });
    const up = (before: string, name: string): string =>
      before.replace(new RegExp(`${name}: "(\\d+)"`), (_, n) => `${name}: "${Number(n) + 1}"`);
    for (let round = 0; round < ROUNDS; round += 1) {
      const edit = (before: string): string => up(up(before, by), 'both');
      await changeConfig(client, `count ${by}`, edit, { waitMs: undefined, dryRun: false });
    }
  }

  test(`in ${ROUNDS} rounds each, on two nodes, no change is lost`, async () => {
    await Promise.all([count(0, 'ann'), count(1, 'ben')]);
    const { out } = await served.run('config', 'show');
    expect(out).toContain(`{ann: "${ROUNDS}", ben: "${ROUNDS}", both: "${2 * ROUNDS}"}`);
  }, 600_000);
});
