/** Debian starts an empty Redis wherever it is installed, and the real one has been stopped for the hand-over. */

import { expect, onTestFinished, test } from 'vitest';
import { currentPackage } from '../kernels/current-package.ts';
import { holdfast, MachineCluster } from './machine-cluster.ts';

test('the user names the node of a server whose data is in doubt', {
  timeout: 900_000,
}, async () => {
  const system = { hosts: 2, packages: ['redis-server'] };
  const { lab } = await MachineCluster.up('test-first', await currentPackage(), system);
  onTestFinished(() => lab.down());
  const [real, fresh] = lab.hosts;
  const fill = 'redis-cli set note $(head -c 30000 /dev/urandom | base64 -w0)';
  await fresh.execOrThrow(['systemctl', 'start', 'redis-server']);
  await real.execOrThrow([
    'sh',
    '-ec',
    `systemctl start redis-server; ${fill}; systemctl stop redis-server`,
  ]);

  const create = ['resource', 'create', 'db', 'systemd:redis-server'];
  await expect(holdfast(real, ...create)).rejects.toThrow(
    new RegExp(
      `${fresh.name} runs it with .* and ${real.name} has .*holdfast resource data db --on NODE`,
      's',
    ),
  );
  expect(await fresh.execOrThrow(['redis-cli', 'ping'])).toBe('PONG\n');

  await holdfast(real, ...create, '--stopped', '--wait');
  await holdfast(real, 'resource', 'data', 'db', '--on', real.name, '--yes');
  await holdfast(real, 'resource', 'start', 'db', '--wait');
  expect(await real.execOrThrow(['redis-cli', 'strlen', 'note'])).toBe('40000\n');
});
