import { type MarkerConfig, markerProtocol } from '../../../src/features/markers/model.ts';
import { CHECK_MS } from '../../../src/features/markers/node.ts';
import type { PortHost, SimulatedFeature, SimulatedPort } from '../simulated-feature.ts';
import type { Simulation } from '../simulation.ts';
import type { World } from '../world.ts';

const sample: MarkerConfig = { id: 'certificate', path: '/etc/ssl/site.pem' };
/** Time that the port takes, in ms. */
const ANSWER_MS = 5;

export const simulatedFeature: SimulatedFeature = {
  port: (host, { world }) => new MarkerHost(host, world),
  configure: (config) => ({ ...config, markers: [sample] }),
  drill: (simulation) => () => isNoticed(simulation, true) && isNoticed(simulation, false),
};

/** The files of one host. */
export class MarkerHost implements SimulatedPort<readonly MarkerConfig[]> {
  readonly protocol: typeof markerProtocol = markerProtocol;
  readonly deleted: Set<string> = new Set();
  readonly #host: PortHost;
  readonly #world: World;

  constructor(host: PortHost, world: World) {
    this.#host = host;
    this.#world = world;
  }

  perform(markers: readonly MarkerConfig[]): void {
    const { agent, index } = this.#host;
    const missing = markers.filter(({ path }) => this.deleted.has(path)).map(({ id }) => id);
    this.#world.onHost(index, ANSWER_MS, () => agent?.deliver(markerProtocol.answer(missing)));
  }
}

/** Deletes or restores the file on the first host. Returns whether every node shows that after the next check. */
function isNoticed(simulation: Simulation, isMissing: boolean): boolean {
  const { id, ports } = simulation.host(0);
  if (isMissing) ports.of(MarkerHost).deleted.add(sample.path);
  else ports.of(MarkerHost).deleted.clear();
  if (!simulation.runFor(2 * CHECK_MS)) return false;
  for (const host of simulation.hosts) {
    const answer = host.agent?.peek({ kind: 'status' });
    const shown = answer?.kind === 'status' ? answer.status.missingMarkers : undefined;
    if (shown?.some(({ node }) => node === id) === isMissing) continue;
    simulation.fail('liveness', 'marker-report', `${host.id} shows ${JSON.stringify(shown)}`);
  }
  return simulation.failure === undefined;
}
