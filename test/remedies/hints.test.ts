import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { flagsOf } from '../../src/cli/command-table.ts';
import { loadCommand, readCommandLine, verbsOf } from '../../src/cli/dispatch.ts';
import { commandLinesIn, nameOf, sourceOf, sourcesIn, textsIn, VALUE } from './commands-in.ts';
import { Scene } from './scene.ts';

/** What is wrong with a command line; undefined: nothing, or it is a sentence about holdfast. */
async function faultOf(words: readonly string[]): Promise<string | undefined> {
  const [, noun = '', verb = ''] = words;
  if (nameOf(words) === undefined) {
    return verbsOf(noun).length > 0 && /^[a-z]+$/.test(verb) ? `no verb ${verb}` : undefined;
  }
  const line = readCommandLine(words.slice(1));
  if (line.kind !== 'command') return undefined;
  const command = await loadCommand(line.words);
  const known = [
    ...Object.entries(flagsOf(command)).flatMap(([name, { char }]) => [`--${name}`, `-${char}`]),
    ...(command.enableJsonFlag ? ['--json'] : []),
  ];
  const own = line.rest.includes('--') ? line.rest.slice(0, line.rest.indexOf('--')) : line.rest;
  const flags = own.flatMap((word) => /^--?[a-z][a-z-]*/.exec(word) ?? []);
  const unknown = flags.find((flag) => !known.includes(flag));
  return unknown === undefined ? undefined : `no flag ${unknown}`;
}

describe('commands in messages', () => {
  test('all exist, with their flags', async () => {
    const paths = sourcesIn('').filter((path) => /holdfast [a-z]/.test(sourceOf(path)));
    const lines = paths.flatMap((path) =>
      textsIn(sourceOf(path))
        .flatMap((text) => text.split(/ \| (?=holdfast )/))
        .flatMap(commandLinesIn)
        .filter(([program, noun]) => program === 'holdfast' && noun !== VALUE)
        .map((words) => ({ path, words })),
    );
    const faults: string[] = [];
    for (const { path, words } of lines) {
      const fault = await faultOf(words);
      if (fault !== undefined) faults.push(`${path}: ${words.join(' ')}: ${fault}`);
    }
    expect(lines.length).toBeGreaterThan(200);
    expect(faults).toEqual([]);
  });
});

/** A mistake, and what the command in its hint shows or does. */
const mistakes: readonly (readonly [typed: string, result: RegExp])[] = [
  ['stauts', /no problems/],
  ['--json status', /"cluster": "simulated"/],
  ['node lst', /charlie/],
  ['resource move db --to bravo', /RESOURCE \[NODE\]/],
  ['resource create db systemd:other', /systemd:postgresql/],
  ['config rollback 99', /cluster\.yaml/],
  ['config show --revision 99', /cluster\.yaml/],
  ['tree get /', /coordination/],
  ['service create web', /unchanged/],
];

describe('the hint after a mistake', () => {
  let scene: Scene;
  beforeAll(async () => {
    vi.stubEnv('VISUAL', 'true');
    scene = await Scene.start({});
  });
  afterAll(async () => {
    vi.unstubAllEnvs();
    await scene.served.stop();
  });

  test.each(mistakes)('holdfast %s: works as it is printed', async (typed, result) => {
    const { error } = await scene.served.run(...typed.split(' '));
    const [, hint = ''] = error.split('hint: ');
    const [words = []] = commandLinesIn(hint);
    expect(words[0], error).toBe('holdfast');
    const end = await scene.served.run(...words.slice(1));
    expect(end.error, error).toBe('');
    expect(end.out).toMatch(result);
  });
});
