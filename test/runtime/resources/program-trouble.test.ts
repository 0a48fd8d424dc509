import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { programTrouble } from '../../../src/runtime/resources/program-trouble.ts';
import { removeScratch } from '../../remove-scratch.ts';

const directory = mkdtempSync(join(tmpdir(), 'programs-'));
writeFileSync(join(directory, 'good'), '#!/bin/sh -e\n', { mode: 0o755 });
writeFileSync(join(directory, 'sh'), '#!/bin/sh\n', { mode: 0o644 });
writeFileSync(join(directory, 'windows'), '#!/bin/sh\r\n', { mode: 0o755 });
writeFileSync(join(directory, 'python'), '#! /nowhere/python -u\n', { mode: 0o755 });
afterAll(() => removeScratch(directory));

test.each([
  ['good', undefined],
  ['./good', undefined],
  ['sh', undefined],
  ['./sh', 'the program DIR/sh is not executable'],
  ['/etc', 'the program /etc is not executable'],
  ['none', 'the program none does not exist'],
  ['/nowhere/good', 'the program /nowhere/good does not exist'],
  ['windows', 'the program DIR/windows has the line ends of Windows'],
  ['python', 'the interpreter /nowhere/python of DIR/python does not exist'],
])('why %s cannot be executed: %s', async (program, trouble) => {
  const found = await programTrouble(program, { path: `${directory}:/bin`, directory });
  expect(found?.replace(directory, 'DIR')).toBe(trouble);
});
