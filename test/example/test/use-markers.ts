/** Uses the example in a copy of the sources, and prints what happened as JSON. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FeaturePorts } from '../src/daemon/feature-ports.ts';
import type { PortAround } from '../src/daemon/port.ts';
import { markerProtocol } from '../src/features/markers/model.ts';
import { CHECK_MS } from '../src/features/markers/node.ts';
import { markers } from '../src/features/markers/state.ts';
import { nodeDirectories } from '../src/model/nodes/node-directories.ts';
import { ServedCluster } from './cli/support/served-cluster.ts';
import { MarkerHost } from './sim/features/markers.ts';
import { realMachines } from './sim/real-machines.ts';
import { runSeed } from './sim/run-seed.ts';

async function commands(): Promise<object> {
  const served = await ServedCluster.start();
  const { simulation } = served.cluster;
  const apply = (path: string): Promise<object> => {
    const file = join(served.directory, 'site.yaml');
    writeFileSync(file, `cluster: simulated\nmarkers:\n  key: { path: ${path} }\n`);
    return served.run('apply', '-f', file, '--yes', '--exact');
  };
  const refused = await apply('site.key');
  const applied = await apply('/etc/site.key');
  const before = await served.run('marker', 'missing');
  simulation.host(1).ports.of(MarkerHost).deleted.add('/etc/site.key');
  simulation.runFor(2 * CHECK_MS);
  const after = await served.run('marker', 'missing');
  const status = await served.run('status');
  await served.stop();
  return { refused, applied, before, after, status };
}

/** The agent's real port looks for one file that exists and one that does not. */
function realPort(): Promise<unknown> {
  return new Promise((resolve) => {
    const around: Partial<PortAround> = {
      directories: nodeDirectories({}),
      gate: {} as PortAround['gate'],
      feed: (input) => resolve(markerProtocol.answerIn(input)),
    };
    const here = { id: 'here', path: import.meta.filename };
    const gone = { id: 'gone', path: `${import.meta.filename}.gone` };
    const ports = new FeaturePorts(around as PortAround, () => false);
    ports.perform(markerProtocol.call([here, gone]));
  });
}

function failureOfSeed(): string {
  const options = { seed: 9, nodes: 3, kinds: undefined, trace: undefined, freeze: true };
  const wishes = { profile: 'storm', hasTasks: false, services: false } as const;
  return runSeed({ ...options, ...wishes, machines: realMachines }).failure?.rule ?? 'none';
}

const seen = { ...(await commands()), port: await realPort(), seed: failureOfSeed() };
markers.apply = () => ({ kind: 'applied', changed: false });
console.log(JSON.stringify({ ...seen, seedWithBug: failureOfSeed() }));
