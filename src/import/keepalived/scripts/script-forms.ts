import { endsKeepalived } from './keepalived-itself.ts';
import { type KnownTest, knownTest, startedUnit } from './known-tests.ts';
import { partsOf, withValues } from './script-parts.ts';

/*
 * Each part of a script becomes one of these words, or stays if it is a keyword. A script has a known form if its words match
 * `form`; then it passes exactly if all its tests find the service working.
 *
 *   up, down    a test that passes while the service works, or while it does not
 *   ok, not-ok  a test of `$?`
 *   pass, fail  `exit 0`, `exit 1`
 *   end         ends keepalived, which gives the address up as a failure does
 *   say         output
 *   start       starts a unit
 *   owner       a test of whether this node has an address
 */
const up = 'up (?:&& up )*';
const ifUp = `(?:if ${up}|${up}if ok )then `;
const ifDown = `(?:if down |${up}if not-ok )then `;
const passes = '(?:say )*pass ';
const fails = '(?:say )*(?:fail |end (?:say )*(?:fail |pass )?)';
const oneFails = `(?:fail |end |\\{ ${fails}\\} )`;
const demand = `(?:${up}\\|\\| ${oneFails}|${ifDown}${fails}fi )`;
const starts = `${ifDown}(?:say )*start `;
const restart = `${starts}(?:say |sleep )*(?:${demand}|down && ${oneFails})fi `;
const last = [
  passes,
  `${up}(?:exit-last )?`,
  `${up}&& pass (?:\\|\\| )?fail `,
  `${up}\\|\\| start `,
  `${ifUp}${passes}(?:else ${fails}fi |fi ${fails})`,
  `${ifDown}${fails}else ${passes}fi `,
  `${starts}fi `,
  `${restart}(?:pass )?`,
];
const step = `(?:say )*(?:${demand}|if owner then up \\|\\| fail fi )`;
const form = new RegExp(`^(?:${step})*(?:(?:say )*(?:${last.join('|')}))?$`);

const keywords: readonly string[] = ['if', 'then', 'else', 'fi', '{', '}', '&&', '||', '!'];
/** Words without a command in them, and without a redirection but to standard error. */
const text = /(?: (?:'[^']*'|"(?:[^"`$\\]|\\.|\$[\w*@]|\$\{\w+\})*"|[\w.,:/*@$ -])*)?(?:1?>&2)?$/;
const say = new RegExp(`^(?:echo|printf|logger)${text.source}`);
const fail = /^exit (?:[1-9]\d?|1\d\d|2[0-4]\d|25[0-5])$/;
const words: readonly (readonly [string, RegExp])[] = [
  ['say', say],
  ['fail', fail],
  ['pass', /^exit 0$/],
  ['exit-last', /^exit(?: \$\?)?$/],
  ['ok', /^\[ "?\$\?"? (?:-eq|=) "?0"? \]$/],
  ['not-ok', /^\[ "?\$\?"? (?:-ne|!=|-gt) "?0"? \]$/],
  ['sleep', /^sleep \d+$/],
  ['owner', /^ip a(?:ddr(?:ess)?)? \| grep -q "?[\da-f.:]+"?$/],
];
const plainValue = /^[\w./:-]+$/;

export interface KnownForm {
  readonly tests: readonly KnownTest[];
  /** The units that it starts if it finds them dead. */
  readonly started: readonly string[];
}

/**
 * The tests of a script that has a known form as a whole; otherwise undefined.
 * @param given `$1`, `$2` and so on
 */
export function knownForm(
  script: string,
  given: readonly string[],
  isBash: boolean,
): KnownForm | undefined {
  const parts = [...partsOf(script)];
  const { values, failing } = takeHead(parts, given);
  const tests: KnownTest[] = [];
  const started: string[] = [];
  let found = '';
  for (const part of withResults(parts, values)) {
    const line = withValues(part, values);
    const test = knownTest(line, isBash);
    const unit = startedUnit(line);
    // Such a test counts on one node only, so it must repeat one that counts on all.
    if (found.endsWith('owner then ') && !(test?.probe && tests.some((it) => it.probe))) return;
    if (test !== undefined) tests.push(test);
    if (unit !== undefined) started.push(unit);
    if (keywords.includes(part)) found += `${part} `;
    else if (test !== undefined) found += test.isNegated ? 'down ' : 'up ';
    else if (unit !== undefined) found += 'start ';
    else if (endsKeepalived(line)) found += 'end ';
    else if (failing?.test(part)) found += 'fail ';
    else found += `${words.find(([, pattern]) => pattern.test(line))?.[0]} `;
  }
  // After a start, the second test runs only if the first one has failed.
  const isMixed = started.length > 0 && new Set(tests.map(({ probe }) => !probe)).size > 1;
  const isKnown = form.test(found.replaceAll('! up ', 'down ')) && tests.length > 0 && !isMixed;
  return isKnown ? { tests, started } : undefined;
}

/** Removes the variables with plain values from the beginning of a script, and one function that reports and fails. */
function takeHead(
  parts: string[],
  given: readonly string[],
): { readonly values: Map<string, string>; readonly failing: RegExp | undefined } {
  const values = new Map<string, string>();
  for (const [i, value] of given.entries())
    if (plainValue.test(value)) values.set(`${i + 1}`, value);
  let failing: RegExp | undefined;
  for (;;) {
    const first = withValues(parts[0] ?? '', values);
    const [, name, , value = ''] = /^(?!IFS=|PATH=)(\w+)=(["']?)(.*)\2$/.exec(first) ?? [];
    const [, defined] = /^(\w+) *\(\)$/.exec(first) ?? [];
    const body = parts.slice(2, parts.indexOf('}'));
    const isFailing = fail.test(body.pop() ?? '') && body.every((part) => say.test(part));
    if (name !== undefined && plainValue.test(value)) {
      values.set(name, value);
      parts.shift();
    } else if (defined !== undefined && failing === undefined && parts[1] === '{' && isFailing) {
      failing = new RegExp(`^${defined}${text.source}`);
      parts.splice(0, body.length + 4);
    } else return { values, failing };
  }
}

/** Joins `NAME=$(COMMAND)` with a comparison of `$NAME` that follows it immediately. */
function withResults(parts: readonly string[], values: Map<string, string>): readonly string[] {
  const all = [...parts];
  for (let i = 0; i < all.length; i += 1) {
    const [, name = '', , command] = /^(\w+)=("?)(\$\(.*\)|`.*`)\2$/.exec(all[i] ?? '') ?? [];
    const at = all[i + 1] === 'if' ? i + 2 : i + 1;
    const use = new RegExp(`^(\\[\\[? "?)\\$(?:${name}|\\{${name}\\})(?="? )`);
    const comparison = all[at] ?? '';
    if (command === undefined || !use.test(comparison)) continue;
    values.delete(name);
    all[at] = comparison.replace(use, (_, start: string) => `${start}${command}`);
    all.splice(i, 1);
  }
  return all;
}
