import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  test,
} from 'vitest';
import { projectRoot } from '../lab/project.ts';
import { SystemdMachine } from '../lab/runtime/machine.ts';
import { until } from '../lab/runtime/support.ts';

/** Stands in for the command: an agent that has started something, and a `leave` that says when it was called. */
const command = `#!/bin/sh
echo "$1" >> /run/calls
case $1 in
  agent)
    [ -e /run/refuse ] && exit 78
    pgrep -x sleep > /dev/null || setsid sleep 4321 &
    systemd-notify --ready
    exec perl -e 'for (;;) { system("systemd-notify", "WATCHDOG=1"); select undef, undef, undef, 1 }' ;;
  leave)
    [ -e /run/stuck ] && exit 106
    pkill -x sleep ;;
esac
`;

describe('the unit of a node, under a booted systemd', () => {
  let machine: SystemdMachine;

  beforeAll(async () => {
    machine = new SystemdMachine();
    install('packaging/holdfast.service', 'etc/systemd/system/holdfast.service');
    install('packaging/before-stop', 'usr/libexec/holdfast/before-stop');
    install('packaging/after-stop', 'usr/libexec/holdfast/after-stop');
    writeFileSync(join(machine.root, 'usr/bin/holdfast'), command, { mode: 0o755 });
    await machine.booted();
    machine.run('mkdir', '-p', '/etc/holdfast');
    machine.run('touch', '/etc/holdfast/node.json');
    machine.run('systemctl', 'daemon-reload');
  });
  afterAll(() => machine.remove());

  beforeEach(async () => {
    machine.run('systemctl', 'start', 'holdfast');
    await until(() => machine.tryRun('pgrep', '-x', 'sleep'));
    machine.run('rm', '-f', '/run/calls');
  });
  afterEach(() => {
    machine.run('rm', '-f', '/run/stuck', '/run/refuse');
    machine.tryRun('systemctl', 'stop', 'holdfast');
    machine.tryRun('systemctl', 'reset-failed', 'holdfast');
    machine.tryRun('pkill', '-x', 'sleep');
  });

  function install(from: string, to: string): void {
    mkdirSync(join(machine.root, to, '..'), { recursive: true });
    copyFileSync(join(projectRoot, from), join(machine.root, to));
  }

  function calls(): readonly string[] {
    return machine.tryRun('test', '-e', '/run/calls')
      ? machine.run('cat', '/run/calls').split('\n')
      : [];
  }

  function show(property: string): string {
    return machine.run('systemctl', 'show', 'holdfast', '--value', '-p', property);
  }

  function service(): string {
    return machine.run('pgrep', '-x', 'sleep');
  }

  test('a stop leaves the cluster first', () => {
    machine.run('systemctl', 'stop', 'holdfast');
    expect(calls()).toEqual(['leave']);
    expect(machine.tryRun('pgrep', '-x', 'sleep')).toBe(false);
  });

  test('a restart leaves nothing, and what runs goes on', () => {
    const before = service();
    machine.run('systemctl', 'restart', 'holdfast');
    expect(calls()).toEqual(['agent']);
    expect(service()).toBe(before);
  });

  test('what cannot leave in an orderly way ends with the unit', () => {
    machine.run('touch', '/run/stuck');
    machine.tryRun('systemctl', 'stop', 'holdfast');
    expect(calls()).toEqual(['leave']);
    expect(machine.tryRun('pgrep', '-x', 'sleep')).toBe(false);
    expect(show('ActiveState')).toBe('inactive');
  });

  test('a heart that was killed is there again immediately, and what runs goes on', async () => {
    const service_ = service();
    const heart = show('MainPID');
    machine.run('kill', '-KILL', heart);
    await until(() => calls().includes('agent'));
    expect(calls()).toEqual(['agent']);
    expect(service()).toBe(service_);
  });

  test('a heart that hangs is ended, the next one is there, and what runs goes on', async () => {
    const service_ = service();
    const heart = show('MainPID');
    machine.run('kill', '-STOP', heart);
    await until(() => calls().includes('agent'), 60_000);
    expect(show('MainPID')).not.toBe(heart);
    expect(calls()).toEqual(['agent']);
    expect(service()).toBe(service_);
  });

  test('nothing is started on a host that belongs to no cluster', () => {
    machine.run('systemctl', 'stop', 'holdfast');
    machine.run('mv', '/etc/holdfast/node.json', '/etc/holdfast/aside');
    machine.run('rm', '-f', '/run/calls');
    machine.run('systemctl', 'start', 'holdfast');
    machine.run('mv', '/etc/holdfast/aside', '/etc/holdfast/node.json');
    expect(show('ActiveState')).toBe('inactive');
    expect(calls()).toEqual([]);
  });

  test('a node that only a person can mend is not started again', async () => {
    machine.run('touch', '/run/refuse');
    machine.run('kill', '-KILL', show('MainPID'));
    await until(() => show('ActiveState') === 'failed');
    expect(show('ExecMainStatus')).toBe('78');
    expect(calls()).toEqual(['agent']);
  });

  test('what the heart leaves to the next one outlives the unit', () => {
    machine.run('touch', '/run/holdfast/heart.json');
    machine.run('systemctl', 'stop', 'holdfast');
    expect(machine.tryRun('test', '-e', '/run/holdfast/heart.json')).toBe(true);
  });

  test('a heart that is killed in a stop resets the host if a fence disk relies on it, and only then', async () => {
    const dropIn = '/run/systemd/system/holdfast.service.d/reset.conf';
    const note = '/run/holdfast/heart-disk.json';
    const write = (path: string, text: string): string =>
      machine.run('sh', '-c', 'mkdir -p "$(dirname "$1")"; printf "$2" >"$1"', 'sh', path, text);
    const isResetBy = (hasResources: boolean, ...command: readonly string[]): boolean => {
      write(note, JSON.stringify({ memory: { hasResources, isBound: true } }));
      machine.tryRun(...command);
      return machine.tryRun('test', '-s', '/run/reset');
    };
    onTestFinished(() => {
      machine.run('rm', '-f', note, dropIn, '/run/reset');
      machine.run('systemctl', 'daemon-reload');
    });
    write(dropIn, '[Service]\nEnvironment=HOLDFAST_RESET=/run/reset HOLDFAST_KERNEL_LOG=\n');
    machine.run('systemctl', 'daemon-reload');
    expect(show('Environment')).toContain('HOLDFAST_RESET=/run/reset');
    machine.run('touch', '/run/stuck');
    expect(isResetBy(true, 'systemctl', 'restart', 'holdfast')).toBe(false);
    machine.run('rm', '-f', '/run/calls');
    machine.run('kill', '-KILL', show('MainPID'));
    await until(() => calls().includes('agent') && show('ActiveState') === 'active');
    expect(isResetBy(false, 'systemctl', 'stop', 'holdfast')).toBe(false);
    machine.run('systemctl', 'start', 'holdfast');
    expect(isResetBy(true, 'systemctl', 'stop', 'holdfast')).toBe(true);
  });

  test('the agent knows what resets the host', () => {
    const environment = machine.run('cat', `/proc/${show('MainPID')}/environ`).split('\0');
    expect(environment).toContain('HOLDFAST_RESET=/proc/sysrq-trigger');
  });
});
