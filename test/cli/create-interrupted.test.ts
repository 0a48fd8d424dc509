import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { projectRoot } from '../lab/project.ts';
import { removeScratch } from '../remove-scratch.ts';

test('cluster create says how to go on after Ctrl-C, and ends by that signal', async () => {
  const silent = createServer((socket) => socket.on('error', () => {}).resume());
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-interrupted-'));
  onTestFinished(() => {
    silent.close();
    removeScratch(directory);
  });
  const config = join(directory, 'config');
  writeFileSync(config, `Host alpha\n  HostName 127.0.0.1\n  Port ${silent.address().port}\n`);
  const words = ['cluster', 'create', 'blog', '--nodes=alpha', `--ssh-config=${config}`];
  const command = spawn(join(projectRoot, 'bin/holdfast'), words);
  const said = text(command.stderr);
  const ended = once(command, 'exit');
  await Promise.race([once(silent, 'connection'), ended]);
  command.kill('SIGINT');
  expect(await said).toContain('the same command continues');
  expect(await ended).toEqual([null, 'SIGINT']);
});
