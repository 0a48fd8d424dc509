import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { isStopped } from '../../../src/core/executor/forced-stop.ts';
import type { AgentSpec } from '../../../src/model/agents/agent-spec.ts';
import { instanceId } from '../../../src/model/ids.ts';
import type { Operation, OperationResult } from '../../../src/model/operation.ts';
import type { Gate } from '../../../src/runtime/gate/gate.ts';
import {
  type ResourceEvent,
  Resources,
  type ResourcesOptions,
} from '../../../src/runtime/resources/resources.ts';
import {
  clearGate,
  foreignGroup,
  gateKinds,
  sleepingUnit,
  temporaryDirectory,
  until,
} from './support.ts';

const web = instanceId('web');
const process_: AgentSpec = { kind: 'process' };

function freePort(): Promise<number> {
  const server = createServer();
  return new Promise((resolve) => {
    server.listen(0, '127.0.0.1', () => {
      const address = server.address();
      const port = typeof address === 'object' && address !== null ? address.port : 0;
      server.close(() => resolve(port));
    });
  });
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

/** It is asked for its metadata beside its start, too. */
const silent = '[ "$1" = meta-data ] && exit 3';

for (const { kind, make } of gateKinds()) {
  describe(`resources in a gate of ${kind}`, () => {
    let directory: ReturnType<typeof temporaryDirectory>;
    let gate: Gate;
    let resources: Resources;
    let events: ResourceEvent[];
    let verdicts: string[];
    let nextId = 1;

    function openResources(more: Partial<ResourcesOptions> = {}): Resources {
      return new Resources({
        gate: make(directory.path),
        runDirectory: directory.path,
        node: 'alpha',
        heart: {
          setAddress: () => Promise.resolve('no heart here'),
          removeAddress: () => Promise.resolve(undefined),
        },
        onEvent: (event) => events.push(event),
        onVerdict: (...verdict) => verdicts.push(verdict.join(' ')),
        places: {
          ocfRoot: join(directory.path, 'ocf'),
          lsbDirectory: join(directory.path, 'init.d'),
          unitDirectories: [],
          pluginDirectories: [join(directory.path, 'plugins')],
        },
        ...more,
      });
    }

    beforeEach(() => {
      directory = temporaryDirectory();
      events = [];
      verdicts = [];
      gate = make(directory.path);
      gate.open(5);
      resources = openResources();
    });

    afterEach(async () => {
      resources.close();
      await clearGate(gate, directory.path);
      directory.remove();
    });

    function perform(
      action: Operation['action'],
      agent: AgentSpec,
      parameters: Record<string, string>,
      more: Partial<Operation> = {},
    ): Promise<OperationResult> {
      const operation: Operation = {
        id: nextId++,
        instance: web,
        agent,
        action,
        parameters,
        meta: {},
        timeoutMs: 20_000,
        incarnation: 5,
        exclusive: true,
        ...more,
      };
      return new Promise((resolve) => resources.perform(operation, resolve));
    }

    function writeAgent(type: string, script: string): AgentSpec {
      const above = join(directory.path, 'ocf/resource.d/test');
      mkdirSync(above, { recursive: true });
      writeFileSync(join(above, type), `#!/bin/sh\n${script}\n`);
      chmodSync(join(above, type), 0o755);
      return { kind: 'ocf', provider: 'test', type };
    }

    test('a process starts, runs, and stops', async () => {
      const parameters = { command: 'sleep 1000' };
      expect(await perform('monitor', process_, parameters)).toMatchObject({ exitCode: 7 });
      expect(await perform('start', process_, parameters)).toMatchObject({ exitCode: 0 });
      expect(await perform('monitor', process_, parameters)).toMatchObject({ exitCode: 0 });
      expect(await perform('start', process_, parameters)).toMatchObject({ exitCode: 0 });
      expect(resources.running()).toEqual([web]);
      expect(await perform('stop', process_, parameters)).toMatchObject({ exitCode: 0 });
      expect(await perform('monitor', process_, parameters)).toMatchObject({ exitCode: 7 });
      expect(resources.running()).toEqual([]);
      expect(events).toEqual([]);
    });

    test('a unit that an agent leaves running after its stop goes on, and ends where the stop is forced', async () => {
      const started = gate.kind === 'control-groups' ? sleepingUnit(directory.path) : undefined;
      if (started === undefined) return;
      const { unit, sleeper, remove } = started;
      const trace = join(directory.path, `operations/e5,web,start-1,${unit}`);
      const agent = writeAgent('sharing', 'exit 0');
      writeFileSync(trace, '');
      expect(await perform('stop', agent, {})).toMatchObject({ exitCode: 0 });
      expect(sleeper.signalCode).toBeNull();
      writeFileSync(trace, '');
      expect(await perform('kill', agent, {})).toMatchObject({ exitCode: 0 });
      await until(() => sleeper.signalCode === 'SIGKILL');
      remove();
    });

    test('a daemon that was moved to another control group is watched, and killed', async () => {
      const pidFile = join(directory.path, 'pid');
      const group = foreignGroup(directory.path);
      const move = group === undefined ? '' : `echo 0 >${group}/cgroup.procs;`;
      const daemon = `sh -c '${move} echo $$ >${pidFile}; exec setsid sleep 1000'`;
      const start = `[ "$1" = start ] && { rm -f ${pidFile}; ${daemon} & until [ -s ${pidFile} ]; do sleep 0.01; done; }`;
      const agent = writeAgent('moved', `${silent}\n${start}\nexit 0`);
      const pid = (): number => Number(readFileSync(pidFile, 'utf8'));

      expect(await perform('start', agent, {})).toMatchObject({ exitCode: 0 });
      process.kill(pid(), 'SIGKILL');
      await until(() => events.length > 0);
      expect(events[0]).toMatchObject({ instance: web, detail: expect.stringContaining('ended') });

      expect(await perform('start', agent, {})).toMatchObject({ exitCode: 0 });
      const second = pid();
      expect(isRunning(second)).toBe(true);
      expect(await perform('kill', agent, {})).toMatchObject({ exitCode: 0 });
      await until(() => !isRunning(second));
    });

    describe('a service that must end with the lease', () => {
      const bound = { endsWithLease: true } as const;
      /**
       * Running in the eyes of its agent as long as this file exists, wherever its processes are. Each monitor leaves a helper
       * for a moment, as `podman exec` does.
       */
      let flag: string;
      let service: AgentSpec;

      beforeEach(() => {
        resources.close();
        resources = openResources({ helperMs: 0 });
        flag = join(directory.path, 'runs');
        service = writeAgent(
          'service',
          `${silent}
           case $1 in
             start) [ -e ${flag} ] || { setsid sleep 1000 & touch ${flag}; } ;;
             stop) rm -f ${flag} ;;
             monitor) setsid sleep 1 & [ -e ${flag} ] || exit 7 ;;
           esac`,
        );
      });

      async function endProcesses(): Promise<void> {
        const before = events.length;
        for (const cell of gate.cellsOf(web)) cell.kill();
        await until(() => resources.running().length === 0 && events.length > before);
      }

      test('has failed once it runs outside the gate, until the cluster starts it again', async () => {
        const look = (): Promise<OperationResult> => perform('monitor', service, {}, bound);
        const outside = {
          exitCode: 1,
          reason: expect.stringContaining('started outside the cluster'),
        };
        expect(await perform('start', service, {})).toMatchObject({ exitCode: 0 });
        expect(await look()).toMatchObject({ exitCode: 0 });
        // As `redis-server` in a login session does after `redis-cli shutdown`.
        await endProcesses();
        expect(await look()).toMatchObject(outside);
        expect(await perform('monitor', service, {})).toMatchObject({ exitCode: 0 });
        // An agent starts nothing where its service runs already.
        expect(await perform('start', service, {})).toMatchObject({ exitCode: 0 });
        expect(await look()).toMatchObject(outside);
        expect(await perform('stop', service, {})).toMatchObject({ exitCode: 0 });
        expect(await perform('start', service, {})).toMatchObject({ exitCode: 0 });
        expect(await look()).toMatchObject({ exitCode: 0 });
      });

      test('has failed also if the agent of the cluster was restarted before', async () => {
        await perform('start', service, {});
        resources.close();
        resources = openResources({ helperMs: 0 });
        expect(await perform('monitor', service, {}, bound)).toMatchObject({ exitCode: 0 });
        await endProcesses();
        expect(await perform('monitor', service, {}, bound)).toMatchObject({ exitCode: 1 });
      });

      test('has failed also if it got other parameters without a restart', async () => {
        const parameters = { level: 'high' };
        await perform('start', service, {});
        await perform('reload', service, parameters);
        await endProcesses();
        expect(await perform('monitor', service, parameters, bound)).toMatchObject({ exitCode: 1 });
      });

      test('may replace its processes by itself', async () => {
        const go = join(directory.path, 'renew');
        const successor = `sh -c 'until [ -e ${go} ]; do sleep 0.05; done; setsid sleep 1000 & exit 0'`;
        const agent = writeAgent(
          'renewing',
          `${silent}\n[ "$1" = start ] && { setsid ${successor} & }\nexit 0`,
        );
        await perform('start', agent, {});
        writeFileSync(go, '');
        await until(() => events.length > 0);
        expect(await perform('monitor', agent, {}, bound)).toMatchObject({ exitCode: 0 });
      });

      test('may be a unit that has no process at times', async () => {
        const started = gate.kind === 'control-groups' ? sleepingUnit(directory.path) : undefined;
        if (started === undefined) return;
        const { unit, sleeper, remove } = started;
        const agent = writeAgent('unit', 'exit 0');
        writeFileSync(join(directory.path, `operations/e5,web,start-1,${unit}`), '');
        expect(await perform('monitor', agent, {}, bound)).toMatchObject({ exitCode: 0 });
        sleeper.kill('SIGKILL');
        await until(() => events.length > 0);
        expect(await perform('monitor', agent, {}, bound)).toMatchObject({ exitCode: 0 });
        remove();
      });

      test('may have no process but a helper of its start', async () => {
        resources.close();
        resources = openResources();
        const agent = writeAgent(
          'address',
          `${silent}\n[ "$1" = start ] && { setsid sleep 0.2 & }\nexit 0`,
        );
        await perform('start', agent, {});
        await until(() => events.length > 0);
        expect(await perform('monitor', agent, {}, bound)).toMatchObject({ exitCode: 0 });
      });
    });

    test('a process has the limits that it is given', async () => {
      const answer = await perform('start', process_, {
        command: 'sleep 1000',
        limits: 'nofile=123 core=0',
      });
      const pid = /process (\d+)/.exec(answer.reason)?.[1];
      const limits = readFileSync(`/proc/${pid}/limits`, 'utf8');
      expect(limits).toMatch(/Max open files +123 +123 /);
      expect(await perform('start', process_, { command: 'x', limits: 'files=1' })).toMatchObject({
        exitCode: 6,
        reason: expect.stringContaining('limits needs NAME=AMOUNT'),
      });
    });

    test('a check is up where its plugin is content, and fails after some bad answers', async () => {
      const check: AgentSpec = { kind: 'check', program: 'check_file' };
      const plugins = join(directory.path, 'plugins');
      const state = join(directory.path, 'state');
      mkdirSync(plugins);
      const script = '#!/bin/sh\nread code text < "$1"; echo "$text | load=1"; exit $code\n';
      writeFileSync(join(plugins, 'check_file'), script);
      chmodSync(join(plugins, 'check_file'), 0o755);
      const parameters = { arguments: `'${state}'`, fall: '2' };
      writeFileSync(state, '2 nobody answers');
      expect(await perform('monitor', check, parameters)).toMatchObject({ exitCode: 7 });
      const late = await perform('start', check, parameters, { timeoutMs: 2_500 });
      expect(late).toMatchObject({ exitCode: 1, reason: 'nobody answers' });
      writeFileSync(state, '0 all well');
      expect(await perform('start', check, parameters)).toMatchObject({ exitCode: 0 });
      expect(await perform('monitor', check, parameters)).toMatchObject({ exitCode: 0 });
      writeFileSync(state, '1 slow');
      expect(await perform('monitor', check, parameters)).toMatchObject({
        exitCode: 190,
        reason: 'slow',
      });
      writeFileSync(state, '2 dead');
      expect(await perform('monitor', check, parameters)).toMatchObject({
        exitCode: 190,
        reason: 'dead (1 of 2)',
      });
      expect(await perform('monitor', check, parameters)).toMatchObject({ exitCode: 1 });
      expect(await perform('stop', check, parameters)).toMatchObject({ exitCode: 0 });
      expect(await perform('monitor', check, parameters)).toMatchObject({ exitCode: 7 });
    });

    describe('the agent check', () => {
      const check: AgentSpec = { kind: 'check', program: '' };
      let file: string;
      let command: string;

      beforeEach(() => {
        file = join(directory.path, 'well');
        command = `test -e '${file}'`;
      });

      test('counts every exit code but 0 as a failure, and waits for several good results', async () => {
        const parameters = { command, fall: '2', rise: '2' };
        const late = await perform('start', check, parameters, { timeoutMs: 800 });
        expect(late).toMatchObject({ exitCode: 1 });
        writeFileSync(file, '');
        expect(await perform('start', check, parameters)).toMatchObject({ exitCode: 0 });
        rmSync(file);
        expect(await perform('monitor', check, parameters)).toMatchObject({ exitCode: 190 });
        expect(await perform('monitor', check, parameters)).toMatchObject({ exitCode: 1 });
      });

      test('with an attribute it reports instead of failing', async () => {
        const parameters = { command, fall: '2', rise: '2', attribute: 'web-answers' };
        const step = async (action: 'start' | 'monitor', isWell: boolean): Promise<unknown> => {
          if (isWell) writeFileSync(file, '');
          else rmSync(file, { force: true });
          const { exitCode } = await perform(action, check, parameters);
          return [exitCode, verdicts.at(-1)];
        };
        expect(await step('start', false)).toEqual([0, 'web web-answers failed']);
        expect(await step('monitor', true)).toEqual([190, 'web web-answers failed']);
        expect(await step('monitor', true)).toEqual([0, 'web web-answers ok']);
        expect(await step('monitor', false)).toEqual([190, 'web web-answers ok']);
        expect(await step('monitor', true)).toEqual([0, 'web web-answers ok']);
        expect(await step('monitor', false)).toEqual([190, 'web web-answers ok']);
        expect(await step('monitor', false)).toEqual([190, 'web web-answers failed']);
        // Another run of the agent continues with the same verdict.
        resources.close();
        resources = openResources();
        expect(await step('monitor', true)).toEqual([190, 'web web-answers failed']);
      });

      test('with an attribute its reason has no count, because status keeps showing the first one', async () => {
        const parameters = { command: 'sh -c "echo dead; exit 1"', attribute: 'web-answers' };
        await perform('start', check, parameters);
        const answer = await perform('monitor', check, parameters);
        expect(answer).toMatchObject({ exitCode: 190, reason: 'dead' });
      });

      test('with a mistake in its parameters it says which', async () => {
        const wrong = (parameters: Readonly<Record<string, string>>): Promise<OperationResult> =>
          perform('start', check, parameters);
        expect(await wrong({})).toMatchObject({ exitCode: 6, reason: 'command is missing' });
        expect(await wrong({ command, rise: '0' })).toMatchObject({
          exitCode: 6,
          reason: 'rise must be 1 to 100',
        });
      });
    });

    test('what a stop leaves is killed by force', async () => {
      const stubborn = writeAgent(
        'stubborn',
        'case $1 in start) setsid sleep 1000 & ;; *) exit 1 ;; esac',
      );
      await perform('start', stubborn, {});
      expect(await perform('stop', stubborn, {})).toMatchObject({ exitCode: 1 });
      expect(resources.running()).toEqual([web]);
      expect(await perform('kill', stubborn, {})).toMatchObject({ exitCode: 0 });
      expect(resources.running()).toEqual([]);
      expect(resources.lastOf(web, 'stop')).toMatchObject({
        result: { exitCode: 1 },
        environment: { OCF_RESOURCE_INSTANCE: 'web' },
      });
    });

    test('the death of a process is told immediately', async () => {
      const answer = await perform('start', process_, { command: 'sleep 1000' });
      const pid = Number(/process (\d+)/.exec(answer.reason)?.[1]);
      process.kill(pid, 'SIGKILL');
      await until(() => events.length > 0);
      expect(events).toMatchObject([{ kind: 'exited', instance: web }]);
    });

    test('a process that dies after its start is reported with its last words', async () => {
      const command = `trap 'echo "fatal: out of luck" >&2; exit 3' USR1; echo up; while :; do sleep 0.01; done`;
      const parameters = { command, shell: 'yes' };
      const answer = await perform('start', process_, parameters);
      const pid = Number(/process (\d+)/.exec(answer.reason)?.[1]);
      // SigCgt: the signals that it catches; bit 9 is SIGUSR1.
      const caught = (): string =>
        /SigCgt:\s*(\w+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? '0';
      await until(() => (BigInt(`0x${caught()}`) & 0x200n) !== 0n);
      process.kill(pid, 'SIGUSR1');
      await until(() => events.length > 0);
      const cause = expect.stringContaining('; it wrote: fatal: out of luck');
      expect(events).toMatchObject([{ detail: cause }]);
      expect(await perform('monitor', process_, parameters)).toMatchObject({
        exitCode: 7,
        reason: 'not running, exit code 3; it wrote: fatal: out of luck',
      });
      await perform('stop', process_, parameters);
      expect((await perform('monitor', process_, parameters)).reason).toBe('not running');
    });

    test('a process outlives this agent, and the next one sees its death', async () => {
      const parameters = { command: 'sleep 1000' };
      const answer = await perform('start', process_, parameters);
      const pid = Number(/process (\d+)/.exec(answer.reason)?.[1]);
      resources.close();
      resources = openResources();
      expect(resources.running()).toEqual([web]);
      expect(await perform('monitor', process_, parameters)).toMatchObject({ exitCode: 0 });
      expect(isRunning(pid)).toBe(true);
      process.kill(pid, 'SIGKILL');
      await until(() => events.some((event) => event.kind === 'exited'));
    });

    test('a process that ends immediately is a failed start that quotes its last line', async () => {
      const answer = await perform('start', process_, {
        command: 'echo "cannot open the file" >&2; exit 3',
        shell: 'yes',
        ready: 'false',
      });
      expect(answer).toMatchObject({ status: 'done', exitCode: 1 });
      expect(answer.reason).toBe('ended immediately, exit code 3: cannot open the file');
    });

    test('a process that puts itself into the background is a failed start, and its rest is ended', async () => {
      const parameters = { command: 'sleep 1000 & exit 0', shell: 'yes', ready: 'false' };
      expect(await perform('start', process_, parameters)).toMatchObject({
        exitCode: 1,
        reason: 'ended immediately: the command must stay in the foreground',
      });
      expect(await perform('stop', process_, parameters)).toMatchObject({ exitCode: 0 });
      expect(resources.running()).toEqual([]);
    });

    test('a program that does not exist is a failed start', async () => {
      const answer = await perform('start', process_, { command: '/nowhere/at-all' });
      expect(answer.exitCode).toBe(1);
      expect(answer.reason).toBe('the program /nowhere/at-all does not exist');
    });

    test('that is also so if the commands before the program are slow', async () => {
      const slow = join(directory.path, 'prlimit');
      writeFileSync(slow, '#!/bin/sh\n/bin/sleep 1\nexec /usr/bin/prlimit "$@"\n', { mode: 0o755 });
      const parameters = {
        command: '/nowhere/at-all',
        limits: 'nofile=512',
        environment: `PATH=${directory.path}`,
      };
      expect(await perform('start', process_, parameters)).toMatchObject({
        exitCode: 1,
        reason: 'the program /nowhere/at-all does not exist',
      });
    });

    test('a check and an agent say why their program cannot be executed', async () => {
      const missing = 'the program no-such-program does not exist';
      const check = { kind: 'check', program: '' } as const;
      for (const more of [{}, { user: 'nobody' }]) {
        const parameters = { command: 'no-such-program -x', attribute: 'well', ...more };
        expect(await perform('start', check, parameters)).toMatchObject({ reason: missing });
      }
      const script = join(directory.path, 'script');
      writeFileSync(script, '#!/nowhere/python\n', { mode: 0o755 });
      expect(await perform('start', { kind: 'lsb', script }, {})).toMatchObject({
        exitCode: 1,
        reason: `the interpreter /nowhere/python of ${script} does not exist`,
        stderr: '',
      });
    });

    test('a failed start of an agent names the error of its program', async () => {
      const script = join(directory.path, 'script');
      const lines = ['echo "[emerg] no port 80" >&2', 'echo "ERROR: not started" >&2', 'exit 1'];
      writeFileSync(script, `#!/bin/sh\n${lines.join('\n')}\n`, { mode: 0o755 });
      const { reason } = await perform('start', { kind: 'lsb', script }, {});
      expect(reason).toBe('ERROR: not started; its program wrote: [emerg] no port 80');
    });

    test('a process that ignores its stop signal is killed within the timeout', async () => {
      await perform('start', process_, {
        command: 'trap "" TERM; while :; do sleep 0.1; done',
        shell: 'yes',
      });
      const answer = await perform('stop', process_, { command: 'x' }, { timeoutMs: 500 });
      expect(answer).toMatchObject({ exitCode: 0, reason: 'stopped by SIGKILL after 400 ms' });
      expect(resources.running()).toEqual([]);
    });

    test('a start waits until the port answers', async () => {
      const server = createServer((socket) => socket.destroy());
      const port = await new Promise<number>((resolve) => {
        server.listen(0, '127.0.0.1', () => {
          const address = server.address();
          resolve(typeof address === 'object' && address !== null ? address.port : 0);
        });
      });
      const good = { command: 'sleep 1000', ready: String(port) };
      expect(await perform('start', process_, good)).toMatchObject({ exitCode: 0 });
      await new Promise((resolve) => server.close(resolve));
      const deep = await perform('monitor', process_, good, { checkLevel: 10 });
      expect(deep).toMatchObject({ exitCode: 1 });
      expect(deep.reason).toMatch(/runs but is not ready: .*ECONNREFUSED/);
      await perform('stop', process_, good);
      const late = await perform('start', process_, good, { timeoutMs: 300 });
      expect(late).toMatchObject({ status: 'timed-out', exitCode: 1 });
    });

    test('a ready command is run until it succeeds', async () => {
      const file = join(directory.path, 'is-ready');
      const answer = await perform('start', process_, {
        command: `sleep 0.2; touch ${file}; exec sleep 1000`,
        shell: 'yes',
        ready: `test -e ${file}`,
      });
      expect(answer).toMatchObject({ exitCode: 0 });
      expect(answer.durationMs).toBeGreaterThan(150);
    });

    // It takes seconds, and the kind of the gate does not matter.
    if (kind === gateKinds()[0]?.kind) {
      test('a slow ready command has the time of the start, and of the monitor', async () => {
        const slow = { command: 'sleep 1000', ready: 'sleep 2.1' };
        expect(await perform('start', process_, slow)).toMatchObject({ exitCode: 0 });
        const deep = await perform('monitor', process_, slow, { checkLevel: 10 });
        expect(deep).toMatchObject({ exitCode: 0 });
      });
    }

    test('a process runs as its user, in its directory, with its environment', async () => {
      const out = join(directory.path, 'out');
      writeFileSync(out, '');
      chmodSync(out, 0o666);
      chmodSync(directory.path, 0o755);
      await perform('start', process_, {
        command: `(id -un; pwd; echo "$COLOUR") > ${out}; exec sleep 1000`,
        shell: 'yes',
        user: 'nobody',
        directory: '/usr',
        environment: 'COLOUR="deep blue"',
      });
      await until(() => readFileSync(out, 'utf8') === 'nobody\n/usr\ndeep blue\n');
    });

    test('what is wrong with the parameters is told', async () => {
      const cases: [Record<string, string>, string][] = [
        [{}, 'command is missing'],
        [{ command: 'a "b' }, 'command has a quote without end: a "b'],
        [{ command: 'true', user: 'nosuch' }, 'there is no user nosuch'],
        [{ command: 'true', directory: '/nosuch' }, 'there is no directory /nosuch'],
        [{ command: 'true', 'stop-signal': 'BOO' }, 'stop-signal is not a signal: BOO'],
      ];
      for (const [parameters, reason] of cases) {
        expect(await perform('start', process_, parameters)).toMatchObject({ exitCode: 6, reason });
      }
    });

    test('nothing starts once the gate is shut', async () => {
      gate.putDown(5, 'kill', []);
      const answer = await perform('start', process_, { command: 'sleep 1000' });
      expect(answer).toMatchObject({
        status: 'refused',
        reason: 'the lease of this node has ended',
      });
      const agent = writeAgent('simple', 'exit 0');
      expect(await perform('start', agent, {})).toMatchObject({ status: 'refused' });
    });

    test('a resource that is not exclusive starts outside of the gates', async () => {
      gate.putDown(5, 'kill', []);
      const answer = await perform(
        'start',
        process_,
        { command: 'sleep 1000' },
        { exclusive: false },
      );
      expect(answer).toMatchObject({ exitCode: 0 });
    });

    test('an OCF agent says at the start what it takes over without a restart, and does so', async () => {
      const kept = join(directory.path, 'limit');
      const agent = writeAgent(
        'tunable',
        `case "$1" in
        meta-data) cat <<XML
<resource-agent name="tunable" version="1.1">
  <parameters>
    <parameter name="limit" reloadable="1"/>
    <parameter name="port"/>
  </parameters>
  <actions><action name="start"/><action name="reload-agent"/></actions>
</resource-agent>
XML
        ;;
        start|reload-agent) echo "$1 $OCF_RESKEY_limit" > ${kept} ;;
        esac`,
      );
      const started = await perform('start', agent, { limit: '5', port: '80' });
      expect(started).toMatchObject({ exitCode: 0, reloadable: ['limit'] });
      const reloaded = await perform('reload', agent, { limit: '6', port: '80' });
      expect(reloaded).toMatchObject({ exitCode: 0, reloadable: ['limit'] });
      expect(readFileSync(kept, 'utf8')).toBe('reload-agent 6\n');
      expect(await perform('monitor', agent, {})).not.toHaveProperty('reloadable');
    });

    test('an OCF agent gets its environment and its answer comes back', async () => {
      const agent = writeAgent('env', 'env; echo "ocf-exit-reason:because" >&2; exit 191');
      const answer = await perform(
        'monitor',
        agent,
        { ip: '1.2.3.4' },
        {
          meta: { 'clone-max': '2' },
          checkLevel: 10,
          timeoutMs: 4_000,
        },
      );
      expect(answer).toMatchObject({ status: 'done', exitCode: 191, reason: 'because' });
      const root = join(directory.path, 'ocf');
      for (const line of [
        'OCF_RESKEY_ip=1.2.3.4',
        'OCF_RESKEY_CRM_meta_clone_max=2',
        'OCF_RESKEY_CRM_meta_timeout=4000',
        'OCF_RESKEY_CRM_meta_on_node=alpha',
        'OCF_RESOURCE_INSTANCE=web',
        'OCF_RESOURCE_TYPE=env',
        'OCF_RESOURCE_PROVIDER=test',
        'OCF_CHECK_LEVEL=10',
        `OCF_ROOT=${root}`,
      ]) {
        expect(answer.stdout.split('\n')).toContain(line);
      }
    });

    test('an agent describes itself, and is asked again only when its file has changed', async () => {
      const asked = join(directory.path, 'asked');
      const describe_ = (summary: string): string =>
        `echo x >> ${asked}; echo '<resource-agent name="a"><shortdesc>${summary}</shortdesc></resource-agent>'`;
      const agent = writeAgent('a', describe_('one'));
      expect(await resources.metadata(agent)).toMatchObject({ name: 'a', summary: 'one' });
      await resources.metadata(agent);
      expect(readFileSync(asked, 'utf8')).toBe('x\n');
      writeAgent('a', describe_('two'));
      expect(await resources.metadata(agent)).toMatchObject({ summary: 'two' });
      writeAgent('mute', 'exit 0');
      expect(await resources.metadata({ ...agent, type: 'mute' } as AgentSpec)).toMatchObject({
        reason: expect.stringContaining('printed no agent description'),
      });
    });

    test('the real agent of a real nginx works, unchanged', async () => {
      const configfile = join(directory.path, 'nginx.conf');
      const pidFile = join(directory.path, 'nginx.pid');
      const port = await freePort();
      const site = `listen 127.0.0.1:${port}; location / { return 200 ok; }`;
      const http = `http { access_log off; server { ${site} } }`;
      writeFileSync(
        configfile,
        `pid ${pidFile}; error_log ${directory.path}/errors; events {} ${http}`,
      );
      const real = new Resources({
        gate,
        runDirectory: directory.path,
        node: 'alpha',
        heart: {
          setAddress: () => Promise.resolve('no heart here'),
          removeAddress: () => Promise.resolve(undefined),
        },
        onEvent: (event) => events.push(event),
      });
      resources.close();
      resources = real;
      const nginx: AgentSpec = { kind: 'ocf', provider: 'heartbeat', type: 'nginx' };
      const parameters = { configfile, httpd: '/usr/sbin/nginx', port: String(port) };
      const more = { timeoutMs: 20_000 };
      expect(await perform('monitor', nginx, parameters, more)).toMatchObject({ exitCode: 7 });
      expect(await perform('start', nginx, parameters, more)).toMatchObject({ exitCode: 0 });
      expect(await perform('monitor', nginx, parameters, more)).toMatchObject({ exitCode: 0 });
      process.kill(Number(readFileSync(pidFile, 'utf8')), 'SIGKILL');
      await until(() => events.length > 0);
      expect(events).toMatchObject([{ kind: 'main-exited' }]);
      const [event] = events;
      // On a busy machine something of the start may still be there when the watch begins: then a monitor tells.
      if (event?.kind !== 'main-exited' || !event.certain) {
        expect(await perform('monitor', nginx, parameters, more)).toMatchObject({ exitCode: 7 });
      }
      expect(await perform('stop', nginx, parameters, more)).toMatchObject({ exitCode: 0 });
      expect(resources.running()).toEqual([]);
    });

    // Long enough for a shell to begin on a machine however busy.
    test('an agent that hangs is killed with all its children, and its last line is told', async () => {
      const agent = writeAgent(
        'hang',
        `trap '' TERM; echo "waiting for the disk" >&2; sleep 1000 & echo $! > ${directory.path}/pid; wait; sleep 1000`,
      );
      const answer = await perform('start', agent, {}, { timeoutMs: 4_000 });
      expect(answer).toMatchObject({
        status: 'timed-out',
        exitCode: 1,
        reason: 'no answer within 4 s; its last line: waiting for the disk',
      });
      expect(resources.running()).not.toContain(web); // It may still be asked what it is.
    });

    test.each([
      ['has been removed', () => rmSync(join(directory.path, 'ocf'), { recursive: true })],
      ['says that nothing runs', () => {}],
    ])('a stop must be forced while the daemon runs of an agent that %s', async (_, change) => {
      const agent = writeAgent('forgetful', `${silent}\n[ "$1" = start ] || exit 7\nsleep 1000 &`);
      expect(await perform('start', agent, {})).toMatchObject({ exitCode: 0 });
      change();
      expect(isStopped(await perform('stop', agent, {}))).toBe(false);
      await perform('kill', agent, {});
      expect(gate.cellsOf(web).flatMap((cell) => cell.processes())).toEqual([]);
      expect(isStopped(await perform('stop', agent, {}))).toBe(true);
    });

    test('a daemon that its agent left behind lives on after a timeout, until the stop', async () => {
      const file = join(directory.path, 'daemon');
      const agent = writeAgent(
        'slow',
        `${silent}
         if [ "$1" = stop ]; then exit 0; fi
         setsid sh -c 'echo $$ > ${file}; exec sleep 1000' & sleep 1000`,
      );
      expect(await perform('start', agent, {}, { timeoutMs: 1_500 })).toMatchObject({
        status: 'timed-out',
      });
      const pid = Number(readFileSync(file, 'utf8'));
      expect(isRunning(pid)).toBe(true);
      expect(await perform('stop', agent, {})).toMatchObject({ exitCode: 0 });
      await until(() => !isRunning(pid));
    });

    test('the death of a main process that leaves workers behind is told', async () => {
      const file = join(directory.path, 'main');
      const agent = writeAgent(
        'daemon',
        `${silent}
         setsid sh -c 'sleep 1001 & echo $$ > ${file}; exec sleep 1000' >/dev/null 2>&1 &
         while [ ! -s ${file} ]; do sleep 0.01; done`,
      );
      await perform('start', agent, {});
      process.kill(Number(readFileSync(file, 'utf8')), 'SIGKILL');
      await until(() => events.length > 0);
      expect(events).toMatchObject([{ kind: 'main-exited', instance: web, certain: true }]);
    });

    test('an operation that is cancelled ends and says so', async () => {
      const agent = writeAgent('hang', `touch ${directory.path}/up; exec sleep 1000`);
      const answer = perform('start', agent, {}, { id: 777 });
      await until(() => resources.running().length > 0);
      resources.cancel(777);
      expect(await answer).toMatchObject({ status: 'cancelled', reason: 'cancelled' });
    });

    test.each([
      ['it refuses the host in its validation', 'not-installed', 5, ''],
      ['it refuses its parameters in its validation', 'not-installed', 6, ''],
      ['its validation passes', 'done', 5, '[ $1 = validate-all ] && exit 0'],
      ['its validation misses something else', 'done', 5, '[ $1 = validate-all ] && what=other'],
      ['a probe finds something', 'done', 5, '[ $1 = monitor ] && exit 0'],
      ['a probe cannot tell', 'done', 6, '[ $1 = monitor ] && exit 6'],
      ['it has left a process', 'done', 5, '[ $1 = start ] && { sleep 1000 & }'],
      ['it fails for another reason', 'done', 1, ''],
    ])(
      'the start of an agent has not begun only if that is certain: %s',
      async (_, status, exitCode, line) => {
        const end = `[ $1 = monitor ] && exit 7\necho "ocf-exit-reason:no $what" >&2; exit ${exitCode}`;
        const agent = writeAgent('picky', `${silent}\nwhat=program\n${line}\n${end}`);
        const reason = 'no program';
        expect(await perform('start', agent, {})).toMatchObject({ status, exitCode, reason });
      },
    );

    test('advice of an agent that can lose data is replaced by the safe way', async () => {
      const advice = 'You have to remove /srv/PGSQL.lock file to force start.';
      const agent = writeAgent('database', `echo "ocf-exit-reason:${advice}" >&2; exit 1`);
      const { reason, stderr } = await perform('start', agent, {});
      expect(reason).toMatch(/^Do not remove PGSQL.lock.*holdfast resource reinit$/);
      expect(stderr).toBe(`ocf-exit-reason:${reason}\n`);
    });

    test('an agent that may not be executed counts as missing', async () => {
      const agent = writeAgent('barred', 'exit 0');
      // The kernel refuses this with the same error as a file on a mount with noexec.
      writeFileSync(join(directory.path, 'ocf/resource.d/test/barred'), '#!/etc/passwd\n');
      expect(await perform('monitor', agent, {})).toMatchObject({
        status: 'not-installed',
        reason: expect.stringMatching(/barred may not be executed$/),
      });
    });

    test('a missing agent is told with the nearest one', async () => {
      writeAgent('nginx', 'exit 0');
      const answer = await perform('start', { kind: 'ocf', provider: 'test', type: 'ngnix' }, {});
      expect(answer).toMatchObject({
        status: 'not-installed',
        exitCode: 5,
        reason: 'there is no agent ocf:test:ngnix; did you mean ocf:test:nginx?',
      });
    });

    test('an agent that others can write is not run', async () => {
      const agent = writeAgent('loose', `touch ${directory.path}/ran`);
      const above = join(directory.path, 'ocf/resource.d/test');
      chmodSync(join(above, 'loose'), 0o775);
      expect(await perform('start', agent, {})).toMatchObject({ status: 'refused', exitCode: 4 });
      chmodSync(join(above, 'loose'), 0o755);
      chmodSync(above, 0o777);
      const answer = await perform('start', agent, {});
      expect(answer).toMatchObject({ status: 'refused', exitCode: 4 });
      expect(answer.reason).toContain('can be written by others (mode 777)');
    });

    test('an init script is asked for its status, and its codes are translated', async () => {
      mkdirSync(join(directory.path, 'init.d'));
      const path = join(directory.path, 'init.d/thing');
      writeFileSync(path, '#!/bin/sh\n[ "$1" = status ] && exit 3\nexit 0\n');
      chmodSync(path, 0o755);
      const lsb: AgentSpec = { kind: 'lsb', script: 'thing' };
      expect(await perform('monitor', lsb, {})).toMatchObject({ exitCode: 7 });
      expect(await perform('start', lsb, {})).toMatchObject({ exitCode: 0 });
      expect(await perform('start', { kind: 'lsb', script: 'none' }, {})).toMatchObject({
        status: 'not-installed',
      });
    });

    test('output without end is bounded', async () => {
      const agent = writeAgent('loud', 'seq 1 200000; seq 1 200000 >&2; exit 0');
      const answer = await perform('monitor', agent, {});
      expect(answer.exitCode).toBe(0);
      expect(answer.stdout.length).toBeLessThanOrEqual(16 * 1024);
      expect(answer.stderr.endsWith('\n200000\n')).toBe(true);
      expect(execFileSync('ls', [join(directory.path, 'output')], { encoding: 'utf8' })).toBe('');
    });
  });
}
