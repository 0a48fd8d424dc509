import { describe, expect, test } from 'vitest';
import { flagsOf } from '../../src/cli/command-table.ts';
import { loadCommand, readCommandLine } from '../../src/cli/dispatch.ts';
import { copyingText } from '../../src/features/pgsql/model/advice.ts';
import { resourceId } from '../../src/model/ids.ts';
import { nextStep } from '../../src/model/next-step.ts';
import { reasonExamples } from '../model/reason-examples.ts';

const web = resourceId('web');

const named: readonly (readonly [rule: string, command: string])[] = Object.values(
  reasonExamples,
).flatMap(([reason]) => {
  const step = nextStep(reason, web);
  return step === undefined ? [] : [[reason.rule, step.command] as const];
});

describe('the command that a sentence ends with', () => {
  test.each(named)('%s: "%s" is one that exists, with arguments that it takes', async (_, text) => {
    const [program, ...argv] = text.split(' ');
    expect(program).toBe('holdfast');
    const line = readCommandLine(argv);
    expect(line.kind).toBe('command');
    if (line.kind !== 'command') return;
    const command = await loadCommand(line.words);
    const flags = line.rest.flatMap((word) => /^--[^=]*/.exec(word)?.[0] ?? []);
    const words = line.rest.filter((word) => !word.startsWith('-'));
    for (const flag of flags) expect(Object.keys(flagsOf(command))).toContain(flag.slice(2));
    const args = Object.values(command.args);
    if (command.strict) expect(words.length).toBeLessThanOrEqual(args.length);
    expect(words.length).toBeGreaterThanOrEqual(args.filter((arg) => arg.required).length);
  });
});

test.each(['too-many-failures', 'backs-off'])('%s: no cleanup while data is copied', (rule) => {
  const after = (text) => nextStep({ ...reasonExamples[rule][0], last: { text } }, web)?.command;
  expect(after('exit code 1')).toBe('holdfast resource cleanup web');
  expect(after(copyingText(undefined))).toBe('holdfast logs --resource=web');
});

test('a copy that is awaited leads to its node', () => {
  expect(nextStep(reasonExamples['copy-awaited'][0], web)?.command).toBe('holdfast status alpha');
});
