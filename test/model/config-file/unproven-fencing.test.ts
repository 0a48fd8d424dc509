import { expect, test } from 'vitest';
import { configRemarks } from '../../../src/model/config-file/checks/config-remarks.ts';
import { problemText } from '../../../src/model/config-file/config-problem.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';

function remarksOn(agent: string): readonly string[] {
  const text = `cluster: demo
options: { takeover: fencing, two-node: true }
fencing:
  devices:
    one:
      agent: ${agent}
      nodes: [alpha, bravo]
`;
  const read = readConfig(text);
  if (read.kind === 'invalid') throw new Error(read.problems.map(problemText).join('\n'));
  return configRemarks(text, read.config).map(problemText);
}

test.each([
  ['fence_sbd', /^line 6:14: .*if no sbd daemon runs on that node, it keeps running/],
  ['/usr/sbin/fence_sbd', /replace `agent` and `with` by `disk: \[PATH\]`/],
  ['fence_watchdog', /only Pacemaker can fence with fence_watchdog/],
])('%s is valid, with a remark that it does not prove a node off', (agent, words) => {
  expect(remarksOn(agent)).toEqual([expect.stringMatching(words)]);
});

test('a device that cuts the power has no remark', () => {
  expect(remarksOn('fence_ipmilan')).toEqual([]);
});
