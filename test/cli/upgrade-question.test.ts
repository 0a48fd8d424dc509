import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runCommand } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

test('the question of an upgrade says that it raises the feature level, unless that is kept', async () => {
  const served = await ServedCluster.start({ nodes: 1, resources: [] });
  onTestFinished(() => served.stop());
  const file = join(served.directory, 'new.tar.gz');
  mkdirSync(join(served.directory, 'holdfast-9.0.0'));
  execFileSync('tar', ['-czf', file, '-C', served.directory, 'holdfast-9.0.0']);
  const question = async (...flags: readonly string[]) =>
    (await runCommand(served.socket(0), 'cluster', 'upgrade', '--package', file, ...flags)).error;
  expect(await question()).toMatch(/to 9.0.0, and raise the feature level .* apply from then on/);
  expect(await question('--keep-level')).toMatch(/upgrade alpha to 9.0.0$/m);
});
