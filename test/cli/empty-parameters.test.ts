import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ControlClient } from '../../src/client/control-client.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';
import { configOf } from './support/status-fixture.ts';

/** As a released version accepted and stored it. */
const stored = 'cluster: demo\nresources:\n  old: { agent: process, with: { command: "" } }\n';
const hint = "such as command: nginx -g 'daemon off;'";

let agent: FakeAgent;
const run = (...argv: readonly string[]): Promise<CommandEnd> => runCommand(agent.socket, ...argv);
beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.text = 'cluster: demo\n';
  agent.config = configOf(agent.text);
});
afterEach(() => agent.stop());

function file(text: string): string {
  const path = join(agent.directory, 'new.yaml');
  writeFileSync(path, text);
  return path;
}

describe('a required parameter that is empty', () => {
  test('is refused by the commands that define resources', async () => {
    for (const command of ['command=', 'command=  ']) {
      const { error, exitCode } = await run('resource', 'create', 'p', 'process', command);
      expect(error).toContain("resource 'p' cannot be created: command must not be empty");
      expect(error).toContain(hint);
      expect(exitCode).toBe(65);
    }
    await run('resource', 'create', 'p', 'process', 'command=sleep 9');
    const changed = await run('resource', 'set', 'p', 'with.command=""');
    expect(changed.error).toContain('p cannot be changed: command must not be empty');
    expect(agent.text).toContain('sleep 9');
  });

  test('is refused in a file, at its place, also if it comes from a template', async () => {
    const text = `${stored}  new: { template: t }\ntemplates: { t: { agent: process, with: { command: " " } } }\n`;
    for (const command of [
      ['config', 'check'],
      ['apply', '-f'],
    ]) {
      const { error, exitCode } = await run(...command, file(text));
      expect(error).toContain('3:43: resources.old.with.command: must not be empty');
      expect(error).toMatch(/resources\.new.*must not be empty/);
      expect(exitCode).toBe(65);
    }
    expect(agent.text).toBe('cluster: demo\n');
  });
});

test('one that is stored already is no obstacle to other changes, nor to a way back', async () => {
  const served = await ServedCluster.start({ nodes: 1 });
  try {
    const by = { socket: served.socket(), by: 'a former version', timeoutMs: 10_000 };
    const client = new ControlClient(by);
    const ifVersion = served.status.configVersion;
    await client.configure({ text: stored, ifVersion, what: 'stored' });
    const { version } = await client.config();
    const file = join(served.directory, 'all.backup');
    const lines = [
      ['resource', 'create', 'p', 'process', 'command=sleep 9'],
      ['backup', 'create', file],
      ['resource', 'delete', 'old', '--yes'],
      ['config', 'rollback', '--yes', String(version)],
      ['resource', 'delete', 'old', '--yes'],
      ['backup', 'restore', file, '--yes'],
    ];
    for (const line of lines) expect((await served.run(...line)).error, line.join(' ')).toBe('');
    expect((await client.config()).source).toContain('command: ""');
  } finally {
    await served.stop();
  }
});
