import { expect, test } from 'vitest';
import { outputText } from '../../../src/base/bounded-output.ts';
import { HostCommand } from '../../../src/host-answers/commands/host-command.ts';
import { instanceId } from '../../../src/model/ids.ts';
import type { Cell } from '../../../src/runtime/gate/gate.ts';

/** Entered by a shell, as the cells of a gate are. */
const cell: Cell = {
  gate: undefined,
  instance: instanceId('.command'),
  name: 'run-1',
  fileName: 'run-1',
  eventsFile: undefined,
  enter: (argv) => ['/bin/sh', '-c', 'exec "$@"', 'cgroup.procs', ...argv],
  processes: () => [],
  kill: () => {},
  remove: () => true,
};

test.each([
  [['no-such', '-v'], 'the program no-such does not exist\n'],
  [['echo own words; exit 127'], 'own words\n'],
])('the command %j ends with 127, and says why', async (argv, text) => {
  const command = new HostCommand({ argv, timeoutMs: undefined, cell, environment: {} });
  const state = await command.stateAfter(20_000);
  expect(state).toMatchObject({ end: { kind: 'exited', code: 127 } });
  expect(state.kind === 'ended' && outputText(state.output)).toBe(text);
});
