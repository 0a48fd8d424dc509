import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { removeScratch } from '../remove-scratch.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';

const directory = mkdtempSync(join(tmpdir(), 'import-'));
afterAll(() => removeScratch(directory));

function run(text: string, ...words: readonly string[]): Promise<CommandEnd> {
  const file = join(directory, 'input');
  writeFileSync(file, text);
  return runCommand(join(directory, 'no.sock'), ...words, file);
}

const instance = 'vrrp_instance A {\nnotify_backup ***\nvirtual_ipaddress {\n192.0.2.1\n}\n}\n';

test.each([
  ['pacemaker', 'primitive a systemd:nginx\nprimitive b systemd:nginx\n', 'is also the unit'],
  ['keepalived', instance, 'in place of the secret'],
  ['compose', 'services:\n  a: { image: a:1, command: "***" }\n', 'in place of the secret'],
])(
  'import %s does not succeed with a text that config check refuses',
  async (kind, text, words) => {
    const { exitCode, out } = await run(text, 'import', kind);
    expect(exitCode).toBe(65);
    const checked = await run(out, 'config', 'check', '--json');
    expect(checked.exitCode).toBe(65);
    expect(JSON.stringify(checked)).toContain(words);
    const { problems } = JSON.parse((await run(text, 'import', kind, '--json')).out);
    expect(problems).toContainEqual(
      expect.objectContaining({ message: expect.stringContaining(words) }),
    );
  },
);
