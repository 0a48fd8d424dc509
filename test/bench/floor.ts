import { randomBytes } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { nodeEnvironment, nodeFlags } from '../e2e/node-flags.ts';
import type { Host } from '../lab/host.ts';

/** The unit of the smallest programs with the packets of a node. */
export const floorUnit = 'floor';
/** Not below /usr: `memoryAloneKb` takes files there for libraries of the common image. */
const directory = '/opt/floor';

/**
 * Starts the programs of `floor/` on booted machines, beside holdfast and with its flags and priorities. They get their own copy
 * of Node.js, so that they share no pages with it. The first host plays the leader with the service.
 */
export async function startFloor(hosts: readonly Host[]): Promise<void> {
  const { outputFiles } = await build({
    entryPoints: [
      import.meta.resolve('./floor/heart.ts'),
      import.meta.resolve('./floor/agent.ts'),
    ].map((url) => fileURLToPath(url)),
    outdir: directory,
    format: 'esm',
    write: false,
  });
  for (const host of hosts) {
    await host.execOrThrow([
      'install',
      '-D',
      '/usr/lib/holdfast/node/bin/node',
      `${directory}/node`,
    ]);
    await host.writeFile(`${directory}/package.json`, '{"type":"module"}');
    for (const { path, text } of outputFiles) await host.writeFile(path, text);
  }
  const key = randomBytes(32).toString('hex');
  const links = hosts.map((host) => `${host.address(0)},${host.address(1)}`);
  const variables = Object.entries(nodeEnvironment).map(
    ([name, value]) => `--setenv=${name}=${value}`,
  );
  const program = [`${directory}/node`, ...nodeFlags, `${directory}/heart.js`];
  const start = [
    'systemd-run',
    `--unit=${floorUnit}`,
    '--nice=-10',
    ...variables,
    'chrt',
    '--rr',
    '1',
  ];
  await Promise.all(
    hosts.map((host, at) => host.execOrThrow([...start, ...program, key, String(at), ...links])),
  );
}
