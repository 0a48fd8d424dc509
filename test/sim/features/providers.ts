import {
  type ApiAnswer,
  type ProviderCall,
  providerProtocol,
} from '../../../src/features/providers/model/protocol.ts';
import { instanceId } from '../../../src/model/ids.ts';
import type { PortHost, SimulatedFeature, SimulatedPort } from '../simulated-feature.ts';
import type { World } from '../world.ts';

export const simulatedFeature: SimulatedFeature = {
  port: (host, { world }) => new ProviderHost(host, world),
};

const CALL_MS = 100;

/** The provider of all hosts of a world. */
interface SimulatedProvider {
  /** The server of each address, by its resource. */
  readonly servers: Map<string, string>;
  calls: number;
}

const providers = new WeakMap<World, SimulatedProvider>();

/** The calls of one host. Late and lost ones are the subject of `test/features/providers/assigner.test.ts`. */
export class ProviderHost implements SimulatedPort<ProviderCall> {
  readonly protocol: typeof providerProtocol = providerProtocol;
  readonly provider: SimulatedProvider;
  /** Why the calls of this host fail. */
  trouble: string | undefined;
  /** The provider answers reads, and refuses to assign an address to this server. */
  isLocked = false;
  readonly #host: PortHost;
  readonly #world: World;

  constructor(host: PortHost, world: World) {
    this.#host = host;
    this.#world = world;
    this.provider = providers.get(world) ?? { servers: new Map(), calls: 0 };
    providers.set(world, this.provider);
  }

  perform(call: ProviderCall): void {
    const { agent, index } = this.#host;
    const { id, target } = call;
    const { resource } = target;
    const isSent = call.call.kind !== 'assign' || this.#world.isActive(index, instanceId(resource));
    this.#world.onHost(index, isSent ? CALL_MS : 0, () => {
      const answer: ApiAnswer = isSent ? this.#answer(call) : { kind: 'not-held' };
      if (this.#host.agent === agent)
        agent?.deliver(providerProtocol.answer({ id, resource, answer }));
    });
  }

  #answer({ call, target }: ProviderCall): ApiAnswer {
    this.provider.calls += 1;
    if (this.trouble !== undefined) return { kind: 'failed', text: this.trouble };
    const server = this.provider.servers.get(target.resource);
    if (call.kind === 'read') {
      const isHere = server === target.server;
      return {
        kind: 'read',
        destination: isHere ? { kind: 'here' } : { kind: 'elsewhere', server },
      };
    }
    if (this.isLocked) return { kind: 'failed', text: 'the server is locked' };
    this.provider.servers.set(target.resource, target.server);
    return { kind: 'done' };
  }
}
