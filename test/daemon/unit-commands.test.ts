import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import {
  dropInName,
  dropInText,
  needsPath,
  partMark,
} from '../../src/runtime/systemd/unit-ties.ts';
import { projectRoot } from '../lab/project.ts';
import { removeScratch } from '../remove-scratch.ts';

let directory: string;

/** The real commands: they write down how they were called. `old` is active, `my` an alias, `whole` has parts. */
const real = `#!/bin/sh
[ "$1" = show ] || { echo "\${0##*/} $*" >>"$CALLS"; exit 0; }
for unit; do :; done
case $unit in
  my) echo Id=maria.service; echo ActiveState=inactive ;;
  old) echo ActiveState=active; echo Id=old.service ;;
  whole) echo Id=whole.service; echo ActiveState=inactive; echo 'ConsistsOf=a.service b.service' ;;
  *.service) echo "Id=$unit"; echo ActiveState=inactive; echo ConsistsOf=whole ;;
  *) echo "Id=$unit.service"; echo ActiveState=inactive ;;
esac
`;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'unit-commands-'));
  for (const name of ['real', 'traces', 'units']) mkdirSync(join(directory, name));
  for (const name of ['systemctl', 'systemd-run']) {
    writeFileSync(join(directory, 'real', name), real, { mode: 0o755 });
    const text = readFileSync(join(projectRoot, 'bin/stand-ins', name), 'utf8')
      .replace('real=/usr/bin', `real=${directory}/real`)
      .replace('/run/systemd/system', `${directory}/units`);
    writeFileSync(join(directory, name), text, { mode: 0o755 });
  }
});
afterEach(() => removeScratch(directory));

/** Calls a command as an operation does, and returns how the real ones were called. */
function call(gate: string, name: string, ...argv: readonly string[]): readonly string[] {
  const calls = join(directory, 'calls');
  writeFileSync(calls, '');
  const env = {
    PATH: '/usr/bin:/bin',
    CALLS: calls,
    HOLDFAST_OPERATION: join(directory, 'traces/e5,web,start-1'),
    HOLDFAST_GATE: gate,
  };
  execFileSync(join(directory, name), argv, { env });
  return readFileSync(calls, 'utf8').trim().split('\n');
}

const traces = (): readonly string[] => readdirSync(join(directory, 'traces'));
const additions = (): readonly string[] => readdirSync(join(directory, 'units'));

describe('systemctl of a resource agent', () => {
  test('ties a unit to the gate before it starts, by its real name, and reads it once', () => {
    const argv = ['systemctl', '-n0', 'start', 'my'] as const;
    expect(call('/gate/e5', ...argv)).toEqual([
      'systemctl daemon-reload',
      'systemctl -n0 start my',
    ]);
    expect(traces()).toEqual(['e5,web,start-1,maria.service']);
    const file = join(directory, 'units/maria.service.d', dropInName);
    expect(readFileSync(file, 'utf8')).toBe(dropInText([needsPath('/gate/e5')]));
    expect(call('/gate/e5', ...argv)).toEqual(['systemctl -n0 start my']);
    expect(call('/gate/e6', ...argv)).toHaveLength(2);
  });

  test('leaves alone what runs already, what it only asks about, and what is outside of all gates', () => {
    expect(call('/gate/e5', 'systemctl', 'start', 'old')).toEqual(['systemctl start old']);
    expect(call('/gate/e5', 'systemctl', 'is-active', 'my')).toEqual(['systemctl is-active my']);
    expect(call('', 'systemctl', 'start', 'my')).toEqual(['systemctl start my']);
    expect([...traces(), ...additions()]).toEqual([]);
    call('/gate/e5', 'systemctl', 'restart', 'old');
    call('/gate/e5', 'systemctl', 'enable', '--now', 'new');
    expect(traces()).toEqual(['e5,web,start-1,new.service', 'e5,web,start-1,old.service']);
  });

  test('ties the parts of a unit with it: Debian runs PostgreSQL in one', () => {
    expect(call('/gate/e5', 'systemctl', 'start', 'whole')).toEqual([
      'systemctl daemon-reload',
      'systemctl start whole',
    ]);
    const units = ['a.service', 'b.service', 'whole.service'];
    expect(traces()).toEqual(units.map((unit) => `e5,web,start-1,${unit}`));
    expect(additions()).toEqual(units.map((unit) => `${unit}.d`));
  });

  test.each([
    ['a unit that the configuration has', '[Service]\nRestart=no\n'],
    ['a part of one', dropInText([`${partMark}all.service`, needsPath('/permits/all.service')])],
  ])('does not touch %s', (_, text) => {
    mkdirSync(join(directory, 'units/new.service.d'));
    const file = join(directory, 'units/new.service.d/50-holdfast.conf');
    writeFileSync(file, text);
    expect(call('/gate/e5', 'systemctl', 'start', 'new')).toEqual(['systemctl start new']);
    expect(readFileSync(file, 'utf8')).toBe(text);
  });
});

describe('systemd-run of a resource agent', () => {
  test('ties its unit to the gate, under the name that it has or gets', () => {
    const tied = 'systemd-run --property=AssertPathExists=/gate/e5';
    expect(call('/gate/e5', 'systemd-run', '-u', 'box', 'sleep', '--user')).toEqual([
      `${tied} -u box sleep --user`,
    ]);
    expect(traces()).toEqual(['e5,web,start-1,box.service']);
    const [line = ''] = call('/gate/e5', 'systemd-run', '--slice', 'machine', '-p', 'A=b', 'true');
    const name = /--unit=(\S+)/.exec(line)?.[1];
    expect(line).toBe(`${tied} --unit=${name} --slice machine -p A=b true`);
    expect(traces()).toContain(`e5,web,start-1,${name}`);
  });

  test('leaves a scope alone: its processes descend from the agent', () => {
    const argv = ['--scope', 'sleep', '1'];
    expect(call('/gate/e5', 'systemd-run', ...argv)).toEqual([`systemd-run ${argv.join(' ')}`]);
    expect(traces()).toEqual([]);
  });
});
