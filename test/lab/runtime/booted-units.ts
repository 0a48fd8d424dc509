import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import { findUnifiedMount } from '../../../src/runtime/gate/control-group.ts';
import { SystemdMachine } from './machine.ts';
import { until } from './support.ts';

/** A machine with systemd for the tests of a file. Each test gets a new `systemd-worker.ts` in it, whose gate 5 is open. */
export function bootedUnits() {
  let booted: SystemdMachine;
  let worker: ChildProcessWithoutNullStreams;
  let answers: unknown[];
  let journal: string;
  const events: { instance?: string; detail?: string; appeared?: string }[] = [];
  const machine = {
    in: (...command: string[]) => booted.in(...command),
    run: (...command: string[]) => booted.run(...command),
    tryRun: (...command: string[]) => booted.tryRun(...command),
  };

  beforeAll(async () => {
    booted = new SystemdMachine();
    await booted.booted();
  });
  afterAll(() => booted.remove());
  beforeEach(startWorker);
  afterEach(stopWorker);

  async function startWorker(): Promise<void> {
    [answers, journal, events.length] = [[], '', 0];
    const script = join(import.meta.dirname, 'systemd-worker.ts');
    const [file, ...argv] = machine.in(
      process.execPath,
      script,
      `${findUnifiedMount()}/holdfast-test`,
    );
    worker = spawn(file, argv);
    worker.stderr.on('data', (text: Buffer) => {
      journal += String(text);
      process.stderr.write(text);
    });
    createInterface({ input: worker.stdout }).on('line', (line) => {
      const { answer, event } = JSON.parse(line);
      if (event === undefined) answers.push(answer);
      else events.push(event);
    });
    await call('open', 5);
  }

  async function stopWorker(): Promise<void> {
    worker.stdin.end();
    await until(() => worker.exitCode !== null);
  }

  /** A name without a dot is a service, whose lines begin in `[Service]`. */
  function writeUnit(name: string, lines: string): void {
    const [file, text] = name.includes('.')
      ? [name, lines]
      : [`${name}.service`, `[Service]\n${lines}`];
    writeFileSync(join(booted.root, 'etc/systemd/system', file), `${text}\n`);
  }

  async function call(name: string, ...args: unknown[]): Promise<unknown> {
    worker.stdin.write(`${JSON.stringify({ call: name, args })}\n`);
    const count = answers.length + 1;
    await until(() => answers.length >= count || worker.exitCode !== null, 120_000);
    if (answers.length < count) throw new Error(`the worker ended with ${worker.exitCode}`);
    return answers.at(-1);
  }

  function perform(action: string, unit: string, timeoutMs: number = 10_000): Promise<unknown> {
    return call('perform', action, unit, 5, timeoutMs);
  }

  function show(unit: string, property: string): string {
    return machine.run('systemctl', 'show', unit, '--value', '-p', property);
  }

  function killMain(unit: string): void {
    const pid = Number(show(unit, 'MainPID'));
    if (pid <= 1) throw new Error(`${unit} does not run`); // `kill 0` would end this test too.
    machine.run('kill', '-KILL', String(pid));
  }

  const workers = { startWorker, stopWorker };
  return {
    machine,
    events,
    journal: () => journal,
    call,
    perform,
    show,
    killMain,
    writeUnit,
    ...workers,
  };
}
