import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { stopPass } from '../../../src/heart/gate-stops.ts';
import { instanceId } from '../../../src/model/ids.ts';
import {
  isPopulated,
  killGroup,
  removeEmptyBelow,
  removeGroup,
} from '../../../src/runtime/gate/control-group.ts';
import { GatePauses } from '../../../src/runtime/gate/gate-pauses.ts';
import { processStat } from '../../../src/runtime/gate/proc.ts';
import {
  clearGate,
  foreignGroup,
  gateKinds,
  opened,
  temporaryDirectory,
  until,
} from './support.ts';

const GATE = 5;

describe.each(gateKinds().filter(({ kind }) => kind === 'control groups'))(
  'a paused gate',
  ({ make }) => {
    let directory: ReturnType<typeof temporaryDirectory>;
    let gates: ReturnType<typeof make>;
    let pauses: GatePauses;
    let session: string;
    let unit: string;
    let clock: Awaited<ReturnType<typeof writer>>;

    /** A shell that appends to a file until it ends, and notes a SIGTERM there. */
    async function writer(
      name,
      { group = undefined, isInGate = true, place = directory.path } = {},
    ) {
      const file = join(place, name);
      const move = group === undefined ? '' : `echo 0 >${group}/cgroup.procs;`;
      const script = `${move} trap 'echo TERM >>${file}; exit' TERM; while :; do echo >>${file}; sleep 0.005; done`;
      const argv = ['sh', '-c', script];
      const [program, ...args] = isInGate
        ? opened(gates.makeCell(GATE, instanceId(name), 'start-1')).enter(argv)
        : argv;
      const child = spawn(program, args, { stdio: 'ignore' });
      const size = () => statSync(file, { throwIfNoEntry: false })?.size ?? 0;
      const writes = (lines = 1) => {
        const before = size();
        return until(() => size() >= before + lines);
      };
      await writes();
      const groups = () => readFileSync(`/proc/${child.pid}/cgroup`, 'utf8');
      const ends = () => until(() => (child.exitCode ?? child.signalCode) !== null);
      return { child, size, writes, groups, ends, text: () => readFileSync(file, 'utf8') };
    }

    const allKinds = () =>
      Promise.all([
        writer('inside'),
        writer('escaped', { group: session }),
        writer('unit', { group: unit, isInGate: false }),
      ]);

    function pause({ signal = 'term', ending = [], ...more } = {}) {
      const asked = {
        controlGroups: ending.length > 0 ? [] : [unit],
        except: [],
        kills: false,
        ...more,
      };
      return until(
        () => pauses.freeze({ gate: GATE, signal, controlGroups: ending }, asked).left.length === 0,
      );
    }

    /** None of them writes while a shell beside them writes twenty times. */
    async function expectStill(writers) {
      const sizes = writers.map(({ size }) => size());
      await clock.writes(20);
      expect(writers.map(({ size }) => size())).toEqual(sizes);
    }

    beforeEach(async () => {
      directory = temporaryDirectory();
      gates = make(directory.path);
      pauses = new GatePauses(gates);
      session = foreignGroup(directory.path);
      unit = `${dirname(session)}.service`;
      mkdirSync(unit);
      gates.open(GATE);
      clock = await writer('clock', { group: session, isInGate: false });
    });
    afterEach(async () => {
      for (const group of [session, unit]) killGroup(group);
      await until(() => ![session, unit].some(isPopulated));
      removeEmptyBelow(unit);
      await clearGate(gates, directory.path);
      directory.remove();
    });

    test('holds its own processes, escaped ones and units, and returns them to their groups, twice', async () => {
      const writers = await allKinds();
      const groups = writers.map((it) => it.groups());
      for (const heart of [pauses, new GatePauses(gates)]) {
        await pause();
        await expectStill(writers);
        heart.thaw(GATE, [unit]);
        await Promise.all(writers.map((it) => it.writes()));
        expect(writers.map((it) => it.groups())).toEqual(groups);
      }
    });

    test('is thawed although its empty group is gone, as after a restart of holdfast by systemd', async () => {
      const writers = [
        await writer('escaped', { group: session }),
        await writer('unit', { group: unit, isInGate: false }),
      ];
      await pause();
      for (const group of gates.places(GATE, []).gateGroups) {
        removeEmptyBelow(group);
        removeGroup(group);
      }
      expect(gates.gates()).toEqual([]);
      new GatePauses(gates).thaw(GATE, [unit]);
      await Promise.all(writers.map((it) => it.writes()));
    });

    test('stays frozen if another program thaws the groups that it knows, and is killed without running', async () => {
      const writers = await allKinds();
      await pause();
      const sizes = writers.map(({ size }) => size());
      for (const group of [unit, session]) writeFileSync(join(group, 'cgroup.freeze'), '0');
      for (const { child } of writers)
        for (const signal of ['SIGTERM', 'SIGCONT']) child.kill(signal);
      await expectStill(writers);
      await until(() => gates.putDown(GATE, 'kill', [unit]).length === 0);
      await Promise.all(writers.map((it) => it.ends()));
      expect(writers.map(({ size }) => size())).toEqual(sizes);
    });

    test('gives SIGTERM to the instances that it excepts', async () => {
      const [spared, stopped] = await Promise.all([writer('spared'), writer('stopped')]);
      await pause({ except: ['stopped'] });
      expect(stopped.text()).toContain('TERM');
      await expectStill([spared]);
      pauses.thaw(GATE, []);
      await spared.writes();
    });

    test('continues after a join with only the instances that were given back', async () => {
      const [kept, others] = await Promise.all([writer('kept', { group: session }), allKinds()]);
      const late = opened(gates.makeCell(GATE, instanceId('late'), 'start-2')).enter(['true']);
      await pause();
      const sizes = others.map(({ size }) => size());
      await pause({ signal: 'kill', ending: [unit], only: ['kept'] });
      pauses.thaw(GATE, [unit]);
      await Promise.all([kept.writes(20), ...others.map((it) => it.ends())]);
      expect(others.map(({ size }) => size())).toEqual(sizes);
      expect(() => execFileSync(late[0], late.slice(1), { stdio: 'pipe' })).toThrow(
        'the gate is shut',
      );
    });

    test('counts a process that waits for a frozen file system as frozen, and as harmless once it is killed', async () => {
      const [image, place] = ['image', 'disk'].map((name) => join(directory.path, name));
      const run = (line) => execFileSync('sh', ['-ec', line], { stdio: 'pipe' });
      run(
        `truncate -s 16M ${image}; mkfs.ext4 -q ${image}; mkdir ${place}; mount -o loop ${image} ${place}`,
      );
      try {
        const { child } = await writer('waiting', { place });
        run(`fsfreeze -f ${place}`);
        await until(() => processStat(child.pid)?.state === 'D');
        expect(gates.areHarmless(GATE, [])).toBe(false);
        await pause();
        await until(() => stopPass(gates, GATE, 'kill', []).isHarmless);
        expect(gates.left(GATE, [])).toEqual([`process ${child.pid} (sh)`]);
      } finally {
        run(`fsfreeze -u ${place} || true; umount -l ${place}`);
      }
    });
  },
);
