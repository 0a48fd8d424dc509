import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { resourceId } from '../../src/model/ids.ts';
import { nextStep } from '../../src/model/next-step.ts';
import { reasonExamples } from '../model/reason-examples.ts';
import { commandLinesIn, root, sourceOf, textsIn } from './commands-in.ts';
import {
  isInstanceOf,
  openingWordsIn,
  packageHints,
  proposalsIn,
  proposingFiles,
} from './proposals.ts';
import {
  inSimulation,
  looks,
  onHosts,
  openingWords,
  recovery,
  testedElsewhere,
  withoutRemedy,
} from './table.ts';

const sources = proposingFiles().map(sourceOf);

const following = ['test/e2e', 'test/machines']
  .flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.test.ts'))
      .map((name) => sourceOf(join(folder, name))),
  )
  .flatMap((source) => source.match(/^( *)await follow\([^\n]*(?:;$|\n.*?^\1\}\);$)/gms) ?? []);

/** The values of a field in the calls of `follow`. */
function followed(field: 'code' | 'proposes'): readonly string[] {
  const pattern = new RegExp(`\\b${field}:\\s+((['\`]).*?\\2)`, 'g');
  return following.flatMap((call) =>
    [...call.matchAll(pattern)].flatMap(([, value = '']) => textsIn(value)[0] ?? []),
  );
}

const typed = [
  ...[...inSimulation, ...onHosts, ...testedElsewhere].map(({ proposes }) => proposes),
  ...[...looks, recovery],
  // Of two ways, `follow` types the last one.
  ...followed('proposes').map((text) => text.replace(/^.*: /, '')),
].flatMap(commandLinesIn);

function untested(proposals: readonly string[]): readonly string[] {
  return [...new Set(proposals)].filter((it) => !typed.some((words) => isInstanceOf(it, words)));
}

function unknownPrograms(source: string): readonly string[] {
  return openingWordsIn(source).filter((word) => !openingWords.includes(word));
}

describe('a test executes (see test/remedies/table.ts)', () => {
  test('every command that is proposed, with the same flags', () => {
    const proposals = [...sources.flatMap(proposalsIn), ...packageHints];
    expect(new Set(proposals).size).toBeGreaterThan(110);
    expect(untested(proposals)).toEqual([]);
  });

  test('no program is missing in that search (see commands-in.ts)', () => {
    expect(sources.flatMap(unknownPrograms)).toEqual([]);
  });

  test('the remedy of every problem', () => {
    const codes = sources
      .flatMap((source) => source.match(/type \w+ProblemCode =[^;]*;/g) ?? [])
      .flatMap(textsIn);
    const tested = [
      ...inSimulation.flatMap((item) => ('status' in item ? item.status : [])),
      ...[...onHosts, ...testedElsewhere].flatMap(({ code }) => code ?? []),
      ...[...followed('code'), ...withoutRemedy],
    ];
    expect([...new Set(tested)].toSorted()).toEqual(codes.toSorted());
  });

  test('the command of every cause that a command ends', () => {
    const tested = [...inSimulation, ...testedElsewhere].flatMap((it) => it.rule ?? []);
    const rules = Object.values(reasonExamples).flatMap(([reason]) => {
      const step = nextStep(reason, resourceId('web'));
      // A reason that wraps another one has no command of its own.
      const inner =
        'because' in reason && reason.because && nextStep(reason.because, resourceId('web'));
      return step?.kind !== 'fix' || (inner && inner.command === step.command) ? [] : reason.rule;
    });
    expect(rules.length).toBeGreaterThan(15);
    expect(rules.filter((rule) => !tested.includes(rule))).toEqual([]);
  });

  test.each(testedElsewhere)('$proposes in $file', ({ file, proposes }) => {
    expect(sourceOf(file)).toContain(proposes);
  });
});

describe('a new remedy is noticed', () => {
  test.each([
    ["problem('note', 'x', id, text, 'holdfast node list --json')", 'holdfast node list --json'],
    ["const next = 'on alpha: systemctl mask nginx';", 'systemctl mask nginx'],
    [
      "const steps = { x: () => fix('node remove alpha --json') };",
      'holdfast node remove alpha --json',
    ],
  ])('by its command: %s', (source, command) => {
    expect(untested(proposalsIn(source))).toEqual([command]);
  });

  test.each([
    "problem('note', 'x', id, 'no watchdog', 'on alpha: modprobe softdog')",
    "return { text: 'no watchdog', fix: isOld ? 'modprobe softdog' : 'add one' };",
    "function hint(text: string, fix: string) {}\nhint('no watchdog', 'modprobe softdog');",
  ])('by its unknown program: %s', (source) => {
    expect(unknownPrograms(source)).toEqual(['modprobe']);
  });
});
