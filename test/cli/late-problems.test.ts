import { rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { FakeAgent } from './support/fake-agent.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';
import { configOf } from './support/status-fixture.ts';

/** An earlier version took both: an address in two resources, and a mask in place of a password. */
const old = `cluster: demo
resources:
  one: { agent: address, with: { ip: 10.77.0.100/24 } }
  two: { agent: address, with: { ip: 10.77.0.100/24 } }
  db: { agent: "ocf:heartbeat:Dummy", with: { password: '***' } }
`;

let agent: FakeAgent;
let file: string;
const run = (...argv: readonly string[]): Promise<CommandEnd> => runCommand(agent.socket, ...argv);

beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.text = old;
  agent.config = configOf(old);
  file = join(agent.directory, 'site.yaml');
});
afterEach(() => agent.stop());

async function edited(editor: string, body: () => Promise<void>): Promise<void> {
  const before = process.env.VISUAL;
  process.env.VISUAL = editor;
  try {
    await body();
  } finally {
    if (before === undefined) delete process.env.VISUAL;
    else process.env.VISUAL = before;
  }
}

/** The command behind the place of a text that was not taken over. */
function placeIn(output: string): string {
  return /your text is in \S+: (.*)$/m.exec(output)?.[1] ?? '';
}

function discard(command: string): void {
  rmSync(dirname(command.split(' ')[3] ?? ''), { recursive: true });
}

test('what the cluster has already is no obstacle to other changes by a file', async () => {
  writeFileSync(file, `${old}# new\n`);
  for (const words of ['config check', 'config diff', 'apply -f']) {
    const { error, exitCode } = await run(...words.split(' '), file);
    expect([error, exitCode], words).toEqual(['', words === 'config diff' ? 1 : 0]);
  }
  expect(agent.text).toBe(`${old}# new\n`);
  await edited("sed -i '$ a # by hand'", async () => {
    expect(await run('config', 'edit')).toMatchObject({ exitCode: 0, error: '' });
  });
});

test('the command that applies an edited text gives the cluster exactly that text', async () => {
  await edited("sed -i '$ a odd: 1'", async () => {
    const { error } = await run('config', 'edit');
    expect(placeIn(error)).toMatch(/^holdfast apply -f \S+ --exact --index=\d+$/);
    discard(placeIn(error));
  });
  await edited("sed -i 's/^cluster:.*/cluster: shop/'", async () => {
    const { out } = await run('config', 'edit', '--dry-run');
    const [, ...words] = placeIn(out).split(' ');
    expect(words.slice(-3, -1)).toEqual(['--exact', '--rename']);
    expect(await run(...words)).toMatchObject({ exitCode: 0, error: '' });
    expect(agent.config.name).toBe('shop');
    discard(placeIn(out));
  });
});

test('what is new in a file is refused, with its place, and in a file for a new cluster all of it', async () => {
  const worse = `${old}  three: { agent: address, with: { ip: 10.0.0.2 } }
  web: { agent: "ocf:heartbeat:Dummy", with: { password: '***' } }
`;
  writeFileSync(file, worse);
  for (const words of ['config check', 'apply -f']) {
    const { error, exitCode } = await run(...words.split(' '), file);
    expect(exitCode).toBe(65);
    expect(error).toContain('has 2 problems');
    expect(error).toContain(`${file}:6:`);
    expect(error).toContain('10.0.0.2 is the address of the node bravo');
    expect(error).toContain(`${file}:7:`);
  }
  const nowhere = join(agent.directory, 'none.sock');
  const alone = await runCommand(nowhere, 'config', 'check', file);
  expect([alone.exitCode, alone.error]).toEqual([65, expect.stringContaining('has 4 problems')]);
});

test('a time zone that does not exist is refused before the cluster is asked', async () => {
  const task = '{ run: x, schedule: "30 2 * * *", time-zone: Mars }';
  writeFileSync(file, `${old}tasks:\n  backup: ${task}\n  empty: { run: "" }\n`);
  expect((await run('config', 'check', file)).error).toContain(
    'tasks.empty.run: must not be empty',
  );
  writeFileSync(file, `${old}tasks:\n  backup: ${task}\n`);
  for (const words of ['config check', 'apply -f']) {
    const { error, exitCode } = await run(...words.split(' '), file);
    expect(error, words).toContain("tasks.backup.time-zone: there is no time zone 'Mars'");
    expect(exitCode, words).toBe(65);
  }
  expect(agent.text).toBe(old);
});
