import { providerCluster, untilAssigned } from '../e2e/provider-cluster.ts';
import { placeSite, untilSteady } from './bench-cluster.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';
import { gapOfPowerOff } from './power-off-gap.ts';

/** The time of the API for an assignment, without that of the change of its route. */
const ACTION_MS = 500;

/** A power-off with an address that a provider assigns: what a client waits beyond the time that the API itself needs. */
export async function providers(options: BenchOptions): Promise<void> {
  const name = `api${process.pid % 1_000_000}`;
  const { cluster, api, down } = await providerCluster(name, 'hetzner-cloud', 3);
  const { route } = api;
  let askedMs = 0;
  let routedMs = 0;
  api.actionMs = ACTION_MS;
  api.intercept = async ({ method }) => {
    if (method === 'POST') askedMs = performance.now();
    return undefined;
  };
  api.route = async (server) => {
    await route(server);
    routedMs = performance.now();
  };
  const metric = 'power-off, beyond the time of the API';
  const samples: number[] = [];
  try {
    for (let number = 0; number < options.runs; number += 1) {
      await untilSteady(cluster);
      await placeSite(cluster, number % 2 === 0);
      await cluster.untilCalm();
      const gapMs = await gapOfPowerOff(cluster.lab, await untilAssigned(cluster));
      const apiMs = Math.round(routedMs - askedMs);
      samples.push(gapMs - apiMs);
      options.progress(`${number + 1}/${options.runs}: ${gapMs} ms, of which the API ${apiMs} ms`);
    }
  } finally {
    await down();
  }
  options.report(
    measurement({ name: 'providers', metric, unit: 'ms' }, samples, { medianMost: 1200 }),
  );
}
