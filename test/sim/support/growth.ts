/** Counts the work of three agents for many services, as calls of functions in `src`. Unlike a time, that is the same in each run. */

import { Session } from 'node:inspector/promises';
import { NodeMachine } from '../../../src/core/node/node-machine.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { realMachines } from '../real-machines.ts';
import { Cluster } from './cluster.ts';

/** For each event, the calls by file and function. */
export async function callsFor(count: number) {
  const all = Array.from({ length: count }, (_, at) => at);
  const { resources, rules } = configOf(
    [
      'cluster: demo\nresources:',
      ...all.map(
        (at) => `  ip${at}: { agent: address, with: { ip: 10.9.${at >> 7}.${(at & 127) + 1}/16 } }`,
      ),
      ...all.map(
        (at) => `  app${at}: { agent: "systemd:app${at}", health: "http://:${9000 + at}/" }`,
      ),
      'groups:',
      ...all.map((at) => `  site${at}: { members: [ip${at}, app${at}] }`),
    ].join('\n'),
  );
  const machines = { ...realMachines, node: (start) => new NodeMachine(start) };
  const cluster = new Cluster({ nodes: 3, resources: [], machines }).start();
  const { simulation } = cluster;
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true });

  async function counted(hosts: number[], act: () => void) {
    await session.post('Profiler.takePreciseCoverage');
    act();
    const running = () => hosts.flatMap((host) => simulation.world.running(host)).length;
    if (!simulation.waitFor(60_000, () => running() === 2 * count, 100))
      throw new Error(`only ${running()} resources run: ${JSON.stringify(simulation.failure)}`);
    simulation.runFor(2000);
    const calls = new Map<string, number>();
    for (const { url, functions } of (await session.post('Profiler.takePreciseCoverage')).result) {
      const file = /\/src\/(.*\.ts)$/.exec(url)?.[1];
      for (const { functionName, ranges } of file ? functions : [])
        calls.set(`${file} ${functionName || ranges[0].startOffset}`, ranges[0].count);
    }
    return calls;
  }

  const setStandby = (standby: boolean) =>
    cluster.configure(() => ({ nodes: { [cluster.host(0).id]: { ...defaultNode, standby } } }));
  try {
    const apply = await counted([0, 1, 2], () => cluster.configure(() => ({ resources, rules })));
    const standby = await counted([1, 2], () => setStandby(true));
    setStandby(false);
    simulation.runFor(2000);
    const maintenance = await counted([1, 2], () => {
      for (const maintenance of [true, false]) {
        cluster.configure(({ options }) => ({ options: { ...options, maintenance } }));
        simulation.runFor(6000);
      }
    });
    if (cluster.status(0)?.facts.instances.some(({ outside }) => outside))
      throw new Error('not all are adopted');
    return {
      apply,
      standby,
      maintenance,
      powerOff: await counted([0, 2], () => cluster.host(1).powerOff()),
    };
  } finally {
    await session.post('Profiler.stopPreciseCoverage');
    session.disconnect();
  }
}
