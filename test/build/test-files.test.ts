import { globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { failovers, leftToSoak, measuring } from '../../build/host-tests.ts';
import { hostFiles } from '../../build/test-parts.ts';
import { slowUnitPatterns, unitFiles } from '../../build/unit-tests.ts';
import { projectRoot } from '../lab/project.ts';

const find = (pattern: string) => globSync(pattern, { cwd: projectRoot });

test('each test file belongs to exactly one kind of run', () => {
  const { quick, slow, soak } = unitFiles();
  const machines = find('test/{machines,kernels}/**/*.test.ts');
  expect([...quick, ...slow, ...soak, ...hostFiles(), ...machines].toSorted()).toEqual(
    find('test/**/*.test.ts').toSorted(),
  );
});

test('the lists of tests name only files that exist, and each one once', () => {
  const named = [...failovers, ...measuring, ...leftToSoak];
  expect(named.filter((file) => !hostFiles().includes(file))).toEqual([]);
  expect(new Set(named).size).toBe(named.length);
  expect(slowUnitPatterns.filter((pattern) => find(pattern).length === 0)).toEqual([]);
});

test('npm test has unit tests of each folder, except for the example of a feature', () => {
  const folders = (files: readonly string[]) => new Set(files.map((file) => file.split('/')[1]));
  const { quick, slow } = unitFiles();
  expect([...folders(slow).difference(folders(quick))]).toEqual(['example']);
});
