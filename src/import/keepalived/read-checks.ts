import { shellWord } from '../../model/text/shell-words.ts';
import type { Check, Weight } from './node-settings.ts';
import type { Statement } from './parse.ts';
import type { Remarks } from './remarks.ts';

type CheckReader = (statement: Statement, remarks: Remarks, user: string | undefined) => Check;

/** What a block is called, and how it becomes a check. */
const readers: ReadonlyMap<string, CheckReader> = new Map([
  ['vrrp_script', scriptCheck],
  ['vrrp_track_process', processCheck],
  ['track_file', fileCheck],
  ['vrrp_track_file', fileCheck],
]);

export const checkBlocks: readonly string[] = [...readers.keys()];

/** The checks of a file, by the name of the block that tracks them and their own. */
export function readChecks(
  statements: readonly Statement[],
  remarks: Remarks,
  user: string | undefined,
): ReadonlyMap<string, Check> {
  const checks = statements.flatMap((statement): (readonly [string, Check])[] => {
    const read = readers.get(statement.name);
    if (read === undefined) return [];
    remarks.use([statement]);
    const kind = statement.name.replace(/^vrrp_/, '').replace(/^script$/, 'track_script');
    return [[`${kind} ${statement.values[0]}`, read(statement, remarks, user)]];
  });
  return new Map(checks);
}

const WEIGHT_MAX = 254;

/** `10`, `10 reverse`. What is not valid is noted, and the usual weight counts. */
export function readWeight(values: readonly string[], usual: Weight, note: () => void): Weight {
  const points = Number(values[0]);
  if (Number.isInteger(points) && Math.abs(points) <= WEIGHT_MAX) {
    return { points, isReversed: values[1] === 'reverse' };
  }
  note();
  return usual;
}

function emptyCheck({ name, values, at, order }: Statement, points: number): Check {
  return {
    id: values[0] ?? 'unnamed',
    origin: `${name} ${values[0]}`,
    command: '',
    needsShell: false,
    user: undefined,
    everyMs: 1000,
    timeoutMs: 1000,
    rise: 1,
    fall: 1,
    weight: { points, isReversed: false },
    at,
    order,
  };
}

function scriptCheck(script: Statement, remarks: Remarks, globalUser: string | undefined): Check {
  let check: Check = { ...emptyCheck(script, 0), user: globalUser };
  let timeoutMs: number | undefined;
  for (const statement of script.block) {
    const { name, values } = statement;
    remarks.last(script, name);
    const number = Number(values[0]);
    const ms = Math.round(number * 1000);
    const invalid = (): void => remarks.without([script.name, check.id], statement, invalidReason);
    if (name === 'script') check = { ...check, ...commandOf(values.join(' ')) };
    else if (name === 'interval' && ms >= 100) check = { ...check, everyMs: ms };
    else if (name === 'timeout' && ms >= 100) timeoutMs = ms;
    else if ((name === 'rise' || name === 'fall') && number >= 1 && number <= 100) {
      check = { ...check, [name]: number };
    } else if (name === 'weight')
      check = { ...check, weight: readWeight(values, check.weight, invalid) };
    else if (name === 'user') {
      check = { ...check, user: values[0] };
      if (values.length > 1) remarks.without([script.name, check.id], statement, groupReason);
    } else if (name === 'init_fail') {
      remarks.without(
        [script.name, check.id],
        statement,
        'the first result decides, before any address starts',
      );
    } else
      remarks.without(
        [script.name, check.id],
        statement,
        'it is not known, or its value is not valid',
      );
  }
  return { ...check, timeoutMs: timeoutMs ?? check.everyMs };
}

export const invalidReason = 'it is not known, or its value is not valid';
const groupReason = 'the group is that of the user';

const shellSigns = /[|&;<>()$`*?~]/;

function commandOf(command: string): Pick<Check, 'command' | 'needsShell'> {
  // Only bash knows these files, and /bin/sh is another shell on Debian.
  if (/\/dev\/(?:tcp|udp)\//.test(command) && !/^\S*bash\s/.test(command)) {
    return { command: `bash -c ${shellWord(command)}`, needsShell: false };
  }
  return { command, needsShell: shellSigns.test(command.replaceAll(/'[^']*'/g, '')) };
}

/** A process by its exact name, as pgrep(1) finds it. */
function processCheck(block: Statement, remarks: Remarks): Check {
  const check = emptyCheck(block, 1);
  const find = (name: string): readonly string[] => remarks.last(block, name)?.values ?? [];
  const [program = '', ...parameters] = find('process');
  const isWhole = remarks.last(block, 'full_command') !== undefined || parameters.length > 0;
  const [match] = find('param_match');
  const words = [program, ...parameters].map((word) =>
    word.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&'),
  );
  // The kernel cuts the names of processes.
  const pattern = isWhole ? words.join(' ') : (words[0]?.slice(0, 15) ?? '');
  const isStart = isWhole && match !== undefined;
  const options = isStart ? '-f' : isWhole ? '-xf' : '-x';
  const search = `${options} ${shellWord(isStart ? `^${pattern}` : pattern)}`;
  const least = Number(find('quorum')[0] ?? 1);
  const most = find('quorum_max')[0];
  const needsShell = least !== 1 || most !== undefined;
  const limits = [`-ge ${least}`, ...(most === undefined ? [] : [`-le ${Number(most)}`])];
  const command = needsShell
    ? limits.map((limit) => `test "$(pgrep -c ${search})" ${limit}`).join(' && ')
    : `pgrep ${search}`;
  const weighted = remarks.last(block, 'weight');
  const invalid = (): void => {
    if (weighted !== undefined) remarks.without([block.name, check.id], weighted, invalidReason);
  };
  const known = ['process', 'param_match', 'quorum', 'quorum_max', 'full_command', 'weight'];
  for (const statement of block.block) {
    if (known.includes(statement.name)) continue;
    remarks.without(
      [block.name, check.id],
      statement,
      'use rise and fall of the check for a delay',
    );
  }
  return {
    ...check,
    command: program === '' ? '' : command,
    needsShell,
    weight: readWeight(find('weight'), check.weight, invalid),
  };
}

/** A file is fine while it contains 0, or nothing. */
function fileCheck(block: Statement, remarks: Remarks): Check {
  let check: Check = { ...emptyCheck(block, 1), needsShell: true };
  for (const statement of block.block) {
    const { name, values } = statement;
    remarks.last(block, name);
    const invalid = (): void => remarks.without([block.name, check.id], statement, invalidReason);
    if (name === 'file') {
      check = { ...check, command: `! grep -qs '[1-9]' ${shellWord(values[0] ?? '')}` };
    } else if (name === 'weight')
      check = { ...check, weight: readWeight(values, check.weight, invalid) };
    else
      remarks.without(
        [block.name, check.id],
        statement,
        'create the file yourself; without it, the value is 0',
      );
  }
  return check;
}
