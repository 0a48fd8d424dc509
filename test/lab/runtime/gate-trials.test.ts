import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { freezerFailure, guardFailure } from '../../../src/runtime/gate/gate-trials.ts';
import { clearGate, gateKinds, temporaryDirectory } from './support.ts';

test.each(gateKinds())('the trials pass with $kind, and leave nothing behind', async ({ make }) => {
  const directory = temporaryDirectory();
  const gate = make(directory.path);
  onTestFinished(async () => {
    await clearGate(gate, directory.path);
    directory.remove();
  });
  expect([freezerFailure(gate), await guardFailure(gate, directory.path)]).toEqual([
    undefined,
    undefined,
  ]);
  const places = [
    gate.sharedGroup('.freezer'),
    gate.sharedGroup('.guard'),
    join(directory.path, 'trial'),
  ];
  expect(places.filter((it) => it !== undefined && existsSync(it))).toEqual([]);
});

test('they fail in a directory that is no control group', async () => {
  const directory = temporaryDirectory();
  onTestFinished(() => directory.remove());
  const gate = { sharedGroup: (name) => join(directory.path, name) };
  expect(freezerFailure(gate)).toBe('this host cannot freeze a control group');
  expect(await guardFailure(gate, directory.path)).toContain('cannot move a process');
  expect(readdirSync(directory.path)).toEqual([]);
});
