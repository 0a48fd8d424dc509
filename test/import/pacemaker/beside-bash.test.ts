import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { childNamed, type Element } from '../../../src/import/pacemaker/element.ts';
import { NotCib } from '../../../src/import/pacemaker/not-cib.ts';
import { readScript } from '../../../src/import/pacemaker/pcs-script/read-script.ts';
import { fc, runs } from '../../properties.ts';

/** Each of these commands adds one element, which has the rest of its words in their order. */
const LEVEL = 'stonith level add 1 alpha';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-pcs-'));
afterAll(() => rmSync(directory, { recursive: true }));
writeFileSync(join(directory, 'pcs'), '#!/bin/sh\nshift 5; IFS=,; echo "$*" >&3\n', {
  mode: 0o755,
});
writeFileSync(join(directory, 'site.env'), 'A=site; U=site\n');

function callsInBash(script: string): readonly string[] {
  const { output, error } = spawnSync('bash', ['--norc', '-c', script], {
    cwd: directory,
    env: { PATH: `${directory}:/usr/bin:/bin`, HOME: directory },
    stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
  });
  if (error !== undefined) throw error;
  return String(output[3]).split('\n').slice(0, -1);
}

type Text = fc.Arbitrary<string>;

/** A template whose holes are filled at random. */
function text(parts: TemplateStringsArray, ...holes: readonly Text[]): Text {
  return fc.tuple(...holes).map((values) => String.raw({ raw: parts }, ...values));
}

function shares(...choices: readonly (readonly [share: number, Text])[]): Text {
  return fc.oneof(...choices.flatMap(([share, choice]) => Array<Text>(share).fill(choice)));
}

/** Mostly what the manual lists, and now and then what it does not. */
function mostly(listed: readonly Text[], others: readonly Text[]): Text {
  return shares([20, fc.oneof(...listed)], [1, fc.oneof(...others)]);
}

const name = fc.constantFrom('A', 'B', 'C');
const plain = fc.constantFrom(
  'a',
  'b',
  '7',
  "'c d'",
  '"e  f"',
  'g\\ h',
  '""',
  "'$A'",
  'i#j',
  '"\\$\\k"',
);
const piece = mostly(
  [
    plain,
    text`\${${name}}`,
    text`"$${name}"`,
    text`\${${fc.constantFrom('A', 'U')}${fc.constantFrom(':-', '-', ':=')}${fc.constantFrom('k', 'l m', '"n"')}}`,
    text`"\${${fc.constantFrom('1', '2', 'U')}:-${fc.constantFrom('o p', "'q'", '')}}"`,
  ],
  [
    fc.constantFrom(
      '$1',
      '"$@"',
      '$#',
      '{r,s}',
      '{1..2}',
      '~',
      '$(echo t)',
      '`echo u`',
      "$'\\x41'",
    ),
    fc.constantFrom(
      '$((N++))',
      `\${A%a}`,
      `\${#B}`,
      `\${U:-"v w"}`,
      `\${U:-""}`,
      '$U',
      '$"x"',
      `\${1-y}`,
    ),
  ],
);
const word = fc.array(piece, { minLength: 1, maxLength: 2 }).map((pieces) => pieces.join(''));
const words = fc.array(word, { minLength: 1, maxLength: 2 }).map((all) => all.join(' '));
const call = text`${fc.constantFrom('pcs', 'pcs', '$PCS', 'command pcs', 'timeout 9 pcs')} ${fc.constant(LEVEL)} x ${words}`;
const condition = fc.constantFrom(
  '[ a = a ]',
  '[ a = b ]',
  '[[ $A == a && -n $B ]]',
  'false',
  '! true',
);
const jump = fc.constantFrom('exit', 'return', 'break', 'continue', 'break 2', 'exec true');

/** `callable`: the functions that it may call, so that none calls itself. */
function bodyOf(depth: number, callable: readonly string[]): Text {
  const functions = fc.constantFrom(...callable);
  const assignment = text`${fc.constantFrom('', '', 'export ', 'declare ')}${name}=${word}`;
  const simple = mostly(
    [
      call,
      call,
      text`${call} ${fc.constantFrom('>/dev/null 2>&1', '| cat', '\\\n  z', '|| exit 1')}`,
      assignment,
      text`${functions} ${words}`,
      fc.constantFrom('echo done', 'set -o pipefail', ': # pcs status\n:', 'sleep 0'),
    ],
    [
      jump,
      text`${name}+=${word}`,
      text`${name}=${word} ${functions}`,
      text`${name}=(${words})`,
      text`${fc.constantFrom('unset', 'read', 'declare -i', 'printf -v')} ${name}`,
      text`${fc.constantFrom('run', 'eval', 'env -- nice', 'echo')} ${call}`,
      text`X=$(${fc.oneof(call, functions)})`,
      text`{ bash <<'END'\n${call}\nEND\n}`,
      text`echo "$PCS ${fc.constant(LEVEL)} y" | sh`,
      fc.constantFrom(
        'shift',
        'set -- v w',
        'C=1; ((C += 1))',
        'C=1; : $((C++))',
        'let C=3',
        '. ./site.env',
      ),
      fc.constantFrom('IFS=a', "IFS=$'\\n\\t'", 'for A in *; do :; done', 'trap f EXIT'),
    ],
  );
  const inner = depth === 0 ? undefined : bodyOf(depth - 1, callable);
  const compound = (body: Text): Text =>
    shares(
      [4, text`for ${name} in ${words}; do ${body}; done`],
      [3, fc.oneof(text`{ ${body}; }`, text`( ${body} )`, text`{ ${body}; } | cat`)],
      [2, text`${simple} ${fc.constantFrom('&&', '||', '&&\n')} ${simple}`],
      [
        2,
        fc.oneof(
          text`${condition} ${fc.constantFrom('&&', '||')} ${fc.oneof(jump, assignment)}`,
          text`if ${condition}; then ${assignment}; else ${body}; fi`,
          text`case $A in a|b) ${assignment};; (*) ${body};; esac`,
          text`while ${condition}; do ${assignment}; break; done`,
        ),
      ],
    );
  const statement = inner === undefined ? simple : fc.oneof(simple, simple, compound(inner));
  return fc.array(statement, { minLength: 1, maxLength: 3 }).map((all) => all.join('\n'));
}

const local = fc.oneof(fc.constant(':'), text`local ${name}=${word} ${name}=${word}`);
const scripts = text`PCS=pcs A=a B='b c' C=1
run() { "$@"; }
f() { ${local}; ${bodyOf(1, [':'])}; }
function g { ${local}; ${bodyOf(0, ['f'])}; }
${bodyOf(2, ['f', 'g'])}
g ${words}; f
pcs ${fc.constant(LEVEL)} last "$A" "$B" "$C"`;

/** Undefined: it is refused. */
function imported(script: string): Element | undefined {
  try {
    return readScript(script, () => undefined);
  } catch (error) {
    if (error instanceof NotCib) return undefined;
    throw error;
  }
}

test('a script gives the calls that bash makes, or a note, or a refusal', () => {
  const counts = { all: 0, same: 0 };
  fc.assert(
    fc.property(scripts, (script) => {
      counts.all += 1;
      const cib = imported(script);
      if (cib === undefined || cib.remarks?.length !== 0) return;
      const levels = childNamed(childNamed(cib, 'configuration'), 'fencing-topology')?.children;
      expect(levels?.map(({ attributes }) => attributes.devices)).toEqual(callsInBash(script));
      counts.same += 1;
    }),
    { ...runs(200), examples: [[`C=1; f() { C=2; }; C=3 f; pcs ${LEVEL} x "$C"`]] },
  );
  expect(counts.same / counts.all).toBeGreaterThan(0.25);
});
