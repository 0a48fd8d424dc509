import { type FileConfig, fileProtocol } from '../../../src/features/files/model.ts';
import { CHECK_MS } from '../../../src/features/files/node.ts';
import type { PortHost, SimulatedFeature, SimulatedPort } from '../simulated-feature.ts';
import type { Simulation } from '../simulation.ts';
import type { World } from '../world.ts';

const sample: FileConfig = { id: 'certificate', path: '/etc/ssl/site.pem' };
/** Time that the port takes, in ms. */
const ANSWER_MS = 5;

export const simulatedFeature: SimulatedFeature = {
  port: (host, { world }) => new FileHost(host, world),
  configure: (config) => ({ ...config, files: [sample] }),
  drill: (simulation) => () => isNoticed(simulation, true) && isNoticed(simulation, false),
};

/** The files of one host. */
export class FileHost implements SimulatedPort<readonly FileConfig[]> {
  readonly protocol: typeof fileProtocol = fileProtocol;
  readonly deleted: Set<string> = new Set();
  readonly #host: PortHost;
  readonly #world: World;

  constructor(host: PortHost, world: World) {
    this.#host = host;
    this.#world = world;
  }

  perform(files: readonly FileConfig[]): void {
    const { agent, index } = this.#host;
    const missing = files.filter(({ path }) => this.deleted.has(path)).map(({ id }) => id);
    this.#world.onHost(index, ANSWER_MS, () => agent?.deliver(fileProtocol.answer(missing)));
  }
}

/** Deletes or restores the file on the first host. Returns whether every node shows that after the next check. */
function isNoticed(simulation: Simulation, isMissing: boolean): boolean {
  const { id, ports } = simulation.host(0);
  if (isMissing) ports.of(FileHost).deleted.add(sample.path);
  else ports.of(FileHost).deleted.clear();
  if (!simulation.runFor(2 * CHECK_MS)) return false;
  for (const host of simulation.hosts) {
    const answer = host.agent?.peek({ kind: 'status' });
    const shown = answer?.kind === 'status' ? answer.status.missingFiles : undefined;
    if (shown?.some(({ node }) => node === id) === isMissing) continue;
    simulation.fail('liveness', 'file-report', `${host.id} shows ${JSON.stringify(shown)}`);
  }
  return simulation.failure === undefined;
}
