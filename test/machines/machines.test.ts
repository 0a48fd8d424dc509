import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Lab } from '../lab/lab.ts';
import { until } from './machine-cluster.ts';

const name = 'test-mach';

describe('machines of the lab', () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await Lab.up({
      name,
      hosts: ['one', 'two'],
      machines: true,
      owned: true,
      say: console.log,
    });
  });
  afterAll(() => lab?.down());

  async function reaches(link: number): Promise<boolean> {
    const argv = ['ping', '-c', '1', '-W', '1', lab.host('two').address(link)];
    return (await lab.host('one').exec(argv)).exitCode === 0;
  }

  test('are Debian systems of their own, booted by systemd', async () => {
    const one = lab.host('one');
    expect(await one.execOrThrow(['cat', '/proc/1/comm'])).toBe('systemd\n');
    expect(await one.execOrThrow(['systemctl', '--failed', '--no-legend'])).toBe('');
    expect(await one.execOrThrow(['stat', '-fc', '%T', '/sys/fs/cgroup'])).toBe('cgroup2fs\n');
    expect(await one.execOrThrow(['busctl', 'status', 'org.freedesktop.systemd1'])).toContain(
      'PID=1',
    );
    const ids = [one, lab.host('two')].map((host) => host.readFile('/etc/machine-id'));
    expect(new Set(await Promise.all(ids)).size).toBe(2);
  });

  test('are reached over SSH with the key of the lab, and only with that', async () => {
    const { stdout, exitCode } = await lab.ssh('two', ['hostname; whoami']);
    expect({ stdout, exitCode }).toEqual({ stdout: 'two\nroot\n', exitCode: 0 });
    const options = ['-F', 'none', '-o', 'BatchMode=yes', '-o', 'StrictHostKeyChecking=no'];
    const nowhere = ['-o', 'UserKnownHostsFile=/dev/null', '-i', '/dev/null'];
    const argv = ['ssh', ...options, ...nowhere, `root@${lab.host('two').address()}`, 'true'];
    expect((await lab.execOutside(argv)).exitCode).toBe(255);
  });

  test('have two paths, each with a cable that can be cut', async () => {
    expect([await reaches(0), await reaches(1)]).toEqual([true, true]);
    await lab.cut('two', 1);
    expect([await reaches(0), await reaches(1)]).toEqual([true, false]);
    await lab.heal();
    await until('the path answers again', () => reaches(1));
  });

  test('freeze and thaw as a whole', async () => {
    const two = lab.host('two');
    const uptime = 'cut -d. -f1 /proc/uptime; systemctl is-system-running';
    await two.freeze();
    expect(two.state).toBe('frozen');
    await two.thaw();
    expect(await two.execOrThrow(['sh', '-c', uptime])).toContain('running');
  });

  test('lose their processes with the power, and keep their disk', async () => {
    const two = lab.host('two');
    await two.execOrThrow(['sh', '-c', 'echo kept | tee /srv/file /run/file; sync']);
    await two.powerOff();
    expect(two.state).toBe('off');
    expect(readFileSync(two.diskPath('/srv/file'), 'utf8')).toBe('kept\n');
    await two.powerOn();
    expect((await two.exec(['cat', '/srv/file', '/run/file'])).stdout).toBe('kept\n');
  });

  test('come back from a reboot of their own with a new boot and their addresses', async () => {
    const two = lab.host('two');
    await two.execOrThrow(['ip', 'address', 'add', '10.77.0.99/24', 'dev', 'net0']);
    const { pid } = two;
    await two.execOrThrow(['systemctl', 'reboot']);
    await until('it was booted again', async () => {
      return two.pid !== pid && (await lab.ssh('two', ['true'])).exitCode === 0;
    });
    expect(await two.execOrThrow(['ip', '-br', 'address', 'show', 'net0'])).not.toContain(
      '10.77.0.99',
    );
    expect([await reaches(0), await reaches(1)]).toEqual([true, true]);
  });

  test('a forced reset ends the machine, and not this one', async () => {
    const two = lab.host('two');
    // What the unit of a node does when something could not be put down.
    const unit = two.diskPath('/etc/systemd/system/holdfast.service.d/lab.conf');
    const words = /HOLDFAST_RESET=(\[.*\])'/.exec(readFileSync(unit, 'utf8'))?.[1] ?? '';
    const ended = two.spawn(JSON.parse(words) as string[]).ended;
    await two.waitUntilOff();
    await ended;
    expect((await lab.host('one').exec(['true'])).exitCode).toBe(0);
    await two.powerOn();
  });

  test('a machine that was shut down is off until its power is switched on', async () => {
    const two = lab.host('two');
    await two.execOrThrow(['systemctl', 'poweroff']);
    await two.waitUntilOff(180_000);
    await two.powerOn();
    expect(two.state).toBe('on');
  });

  test('leave nothing on this machine', async () => {
    const { directory } = lab;
    await lab.down();
    expect(existsSync(directory)).toBe(false);
    expect(readFileSync('/proc/self/mountinfo', 'utf8')).not.toContain(directory);
    const groups = execFileSync('find', ['/sys/fs/cgroup', '-path', `*holdfast-lab/${name}*`]);
    expect(String(groups)).toBe('');
    const links = execFileSync('ls', ['/run/systemd/nspawn/propagate'], { encoding: 'utf8' });
    expect(links).not.toMatch(/^(one|two)$/m);
  });
});
