import { expect, test } from 'vitest';
import { configRemarks } from '../../../src/model/config-file/checks/config-remarks.ts';
import { problemText } from '../../../src/model/config-file/config-problem.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';

test('a file with a `!` that YAML drops opens as before, with a warning', () => {
  const text =
    'cluster: demo\ntasks:\n  job: { run: ! cat /run/trouble }\n  other: { run: "! true" }\n';
  const read = readConfig(text);
  if (read.kind === 'invalid') throw new Error(read.problems.map(problemText).join('\n'));
  expect(read.config.tasks?.map(({ run }) => run)).toEqual(['cat /run/trouble', '! true']);
  expect(configRemarks(text, read.config).map(problemText)).toEqual([
    'line 3:17: YAML drops the `!` before this (write both in quotes)',
  ]);
});
