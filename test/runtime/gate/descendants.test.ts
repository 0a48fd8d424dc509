import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Descendants } from '../../../src/runtime/gate/descendants.ts';
import { removeScratch } from '../../remove-scratch.ts';

let directory: string;
let descendants: Descendants;
const children: ChildProcess[] = [];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'descendants-'));
  descendants = new Descendants(directory);
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  for (const pid of descendants.of(() => true)) process.kill(pid, 'SIGKILL');
  removeScratch(directory);
});

function start(script: string, env: NodeJS.ProcessEnv = process.env): void {
  children.push(spawn('/bin/sh', ['-c', script], { env, stdio: 'ignore' }));
}

const of = (instance: string): number =>
  descendants.of((trace) => trace.instance === instance).length;

test('a daemon is found by its operation alone, and forgotten after its end', async () => {
  start(`${descendants.mark('e5,web,start-1', '/gate')}\nsetsid sleep 1000 & exit 0`);
  start(`${descendants.mark('e5,db,start-2', '/gate')}\nexit 0`);
  await expect.poll(() => readdirSync(directory).length).toBe(2);
  await expect.poll(() => of('web')).toBe(1);
  expect(of('db')).toBe(0);
  expect(descendants.tidy(() => true)).toEqual(descendants.of(() => true));
  expect(readdirSync(directory)).toEqual([expect.stringMatching(/^e5,web,start-1,\d*$/)]);
  for (const pid of descendants.of(() => true)) process.kill(pid, 'SIGKILL');
  await expect.poll(() => of('web')).toBe(0);
  descendants.tidy(() => true);
  expect(readdirSync(directory)).toEqual([]);
});

test('the program knows its operation and the way to its gate, which commands in its PATH need', async () => {
  const said = join(directory, 'said');
  const print = `printf '%s %s' "$HOLDFAST_OPERATION" "$HOLDFAST_GATE"`;
  start(`${descendants.mark('e5,web,start-1', '/gate/.open')}\n${print} >${said}`);
  const expected = `${join(directory, 'e5,web,start-1')} /gate/.open`;
  await expect.poll(() => (existsSync(said) ? readFileSync(said, 'utf8') : '')).toBe(expected);
});

test('without an audit session a process is known by its environment', async () => {
  writeFileSync(join(directory, 'e5,web,start-1,'), '');
  const env = { ...process.env, HOLDFAST_OPERATION: join(directory, 'e5,web,start-1') };
  start('exec sleep 1000', env);
  start('exec sleep 1000', { ...env, HOLDFAST_OPERATION: join(directory, 'e5,web,start-10') });
  await expect.poll(() => of('web')).toBe(1);
});
