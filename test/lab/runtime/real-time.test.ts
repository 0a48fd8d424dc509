import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { inOrdinaryTime, inRealTime } from '../../../src/heart/real-time.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { projectRoot } from '../project.ts';

/** The scheduling policy of a child that a process in real time starts by `command`. */
function policyOfChild(command: readonly string[]): string {
  // `true` keeps the shell from being replaced by its last command: then it would have no child.
  const [program = '', ...args] = inRealTime(['/bin/sh', '-c', '"$@"; true', 'sh', ...command]);
  return execFileSync(program, args, { encoding: 'utf8' });
}

const showPolicy = ['/bin/sh', '-c', 'chrt --pid $$'];

test('a child of the heart runs its program without waiting for a turn', () => {
  const policy = policyOfChild(showPolicy);
  expect(policy).toMatch(/policy: SCHED_RR$/m);
  expect(policy).toMatch(/priority: 1$/m);
});

test('the agent does not keep the real-time priority of the heart that starts it', () => {
  expect(policyOfChild(inOrdinaryTime(showPolicy))).toMatch(/policy: SCHED_OTHER$/m);
});

test.each([
  ['loads without real-time priority', undefined, 'SCHED_OTHER'],
  ['also after a stop', '{"gateOpen":false,"keptGateOpen":false}', 'SCHED_OTHER'],
  ['except to take over a lease', '{"gateOpen":true,"keptGateOpen":true}', 'SCHED_RR'],
])('the heart %s', (_, memory, policy) => {
  // An installation whose Node.js only prints its policy.
  const root = mkdtempSync(join(tmpdir(), 'real-time-'));
  onTestFinished(() => removeScratch(root));
  cpSync(join(projectRoot, 'bin'), join(root, 'bin'), { recursive: true });
  mkdirSync(join(root, 'node/bin'), { recursive: true });
  writeFileSync(join(root, 'node/bin/node'), '#!/bin/sh\nchrt --pid $$\n', { mode: 0o755 });
  writeFileSync(join(root, 'tsconfig.json'), '');
  if (memory !== undefined) writeFileSync(join(root, 'heart.json'), memory);
  const env = { PATH: process.env.PATH, HOLDFAST_RUN: root };
  const said = execFileSync(join(root, 'bin/holdfast'), ['agent'], { env, encoding: 'utf8' });
  const isAllowed = spawnSync('chrt', ['--rr', '1', 'true']).status === 0;
  expect(said).toContain(isAllowed ? policy : 'SCHED_OTHER');
});
