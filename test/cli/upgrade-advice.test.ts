/** The settings that `cluster upgrade` proposes for clients work before the level rises. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { SAFE_DEFAULTS_LEVEL } from '../../src/model/levels.ts';
import { ServedCluster } from './support/served-cluster.ts';

const config = `cluster: simulated
coordination: { listen: [net0] }
discovery: { listen: [net0, "fd00::/64"], tokens: /etc/tokens }
`;

const commands = [
  'holdfast set coordination.local-writes=true',
  'holdfast set coordination.remote-writes=true',
  'holdfast set coordination.clear-text-passwords=true',
  'holdfast set discovery.local-writes=true',
  'holdfast set discovery.clear-text-passwords=true',
  "holdfast set discovery.listen-for.keys='[net0,fd00::/64]'",
];

test('each command ends its own line of the list', async () => {
  const served = await ServedCluster.start({ resources: [], level: SAFE_DEFAULTS_LEVEL - 1 });
  onTestFinished(() => served.stop());
  const file = join(served.directory, 'cluster.yaml');
  writeFileSync(file, config);
  expect(await served.run('apply', file)).toMatchObject({ exitCode: 0 });
  const listed = async () => (await served.run('cluster', 'upgrade', '--finish', '--dry-run')).out;
  for (const command of commands) {
    expect(await listed()).toContain(command);
    const words = command.replaceAll("'", '').split(' ').slice(1);
    const done = await served.run(...words);
    expect(done.exitCode, JSON.stringify(done)).toBe(0);
    expect(await listed()).not.toContain(command);
  }
});
