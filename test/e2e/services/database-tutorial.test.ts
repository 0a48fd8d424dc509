import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { projectRoot } from '../../lab/project.ts';
import { TestCluster } from '../cluster.ts';
import { installScripts, makeDatabases } from './database-cluster.ts';
import { exampleHosts } from './example.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `tut-${process.pid % 100_000}`,
    hosts: exampleHosts,
    config: 'cluster: tutorial\n',
    prepare: installScripts,
    outside: makeDatabases,
  });
});
afterAll(async () => {
  await cluster?.down();
});

/** The commands of a tutorial, with the addresses of the lab. */
function commandsOf(title: string): readonly string[] {
  const pages = readFileSync(join(projectRoot, 'docs/start/tutorials.md'), 'utf8').split(/^## /m);
  const text = pages.find((page) => page.startsWith(`${title}\n`)) ?? '';
  return [...text.matchAll(/^ {4}(holdfast .*)$/gm)].map(([, command = '']) =>
    command.replaceAll('192.0.2.', '10.77.0.'),
  );
}

it('the commands for PostgreSQL work as they are written, without a warning', async () => {
  const alpha = cluster.host('alpha');
  const commands = commandsOf('A promotable clone: PostgreSQL');
  expect(commands.length).toBeGreaterThan(10);
  for (const command of commands) {
    const { exitCode, stdout, stderr } = await alpha.exec(['sh', '-c', command], {
      timeoutMs: 240_000,
    });
    expect({ command, exitCode, stderr }, stdout).toEqual({ command, exitCode: 0, stderr: '' });
  }
  const debug = await alpha.exec(['holdfast', 'resource', 'debug', 'postgres', 'monitor']);
  expect(debug.stdout).toMatch(/exit code (?:0|8)\b/);
  const logs = await alpha.execOrThrow(['holdfast', 'logs', '--resource=postgres', '--lines=500']);
  expect(logs).toContain('My data status');
});
