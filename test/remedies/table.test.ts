import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { resourceId } from '../../src/model/ids.ts';
import { nextStep } from '../../src/model/next-step.ts';
import { reasonExamples } from '../model/reason-examples.ts';
import { commandsIn, root, sourcesIn, textsOf } from './commands-in.ts';
import { inSimulation, looks, onHosts, ownSource, recovery, testedElsewhere } from './table.ts';

const proposing = [
  ...sourcesIn('api').filter((path) => /problem|explanation|redundancy/.test(path)),
  ...sourcesIn('features').filter((path) => /problems|coordination-status/.test(path)),
  ...sourcesIn('cli/doctor'),
  ...sourcesIn('model/readiness'),
  ...['explain', 'survival', 'time-sync', 'pgsql-agent'].map((name) => `src/model/${name}.ts`),
];

const steps = Object.values(reasonExamples).flatMap(([reason]) => {
  const step = nextStep(reason, resourceId('web'));
  // A reason that wraps another one has no command of its own.
  const inner =
    'because' in reason && reason.because && nextStep(reason.because, resourceId('web'));
  const isPassedOn = inner && inner.command === step?.command;
  return step === undefined || isPassedOn ? [] : [{ rule: reason.rule, ...step }];
});

const codeList = proposing
  .map((path) => readFileSync(join(root, path), 'utf8'))
  .flatMap((text) => text.match(/type \w+ProblemCode =[^;]*;/g) ?? [])
  .join(' ');

/** Commands, codes of problems, and rules of the causes that a command ends. */
const inProduct = new Set([
  ...[...proposing.flatMap(textsOf), ...steps.map(({ command }) => command)].flatMap(commandsIn),
  ...[...codeList.matchAll(/'([^']+)'/g)].map(([, code]) => `problem ${code}`),
  ...steps.filter(({ kind }) => kind === 'fix').map(({ rule }) => `cause ${rule}`),
]);

const inCases = new Set([
  ...[...inSimulation, ...onHosts].flatMap(({ proposes }) => commandsIn(proposes)),
  ...[...looks, recovery, ownSource].flatMap(commandsIn),
  ...inSimulation.flatMap((item) => ('status' in item ? [`problem ${item.status}`] : [])),
  ...inSimulation.flatMap((item) => ('rule' in item ? [`cause ${item.rule}`] : [])),
  ...onHosts.flatMap(({ code }) => (code === undefined ? [] : [`problem ${code}`])),
]);

const listed = Object.keys(testedElsewhere);

describe('the table of remedies (test/remedies/table.ts)', () => {
  test('has every command that is proposed, every problem, and every cause that a command ends', () => {
    expect(inProduct.size).toBeGreaterThan(120);
    expect([...inProduct].filter((name) => !inCases.has(name) && !listed.includes(name))).toEqual(
      [],
    );
  });

  test('lists nothing that is gone, or that has a case', () => {
    expect(listed.filter((name) => !inProduct.has(name) || inCases.has(name))).toEqual([]);
  });

  test('names tests that exist', () => {
    expect(Object.values(testedElsewhere).filter((path) => !existsSync(join(root, path)))).toEqual(
      [],
    );
  });
});
