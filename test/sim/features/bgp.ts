import { bgpProtocol, type SpeakerPlan } from '../../../src/features/bgp/model/speaker.ts';
import type { Surroundings } from '../host.ts';
import type { PortHost, SimulatedFeature, SimulatedPort } from '../simulated-feature.ts';

export const simulatedFeature: SimulatedFeature = {
  port: (host, around) => new SpeakerHost(host, around),
};

interface Call {
  readonly plan: SpeakerPlan | undefined;
}

/** Keeps the last plan for BIRD, and reports that it is followed. Real sessions and routers are the subject of `test/e2e/bgp.test.ts`. */
export class SpeakerHost implements SimulatedPort<Call> {
  readonly protocol: typeof bgpProtocol = bgpProtocol;
  readonly #host: PortHost;
  readonly #around: Surroundings;
  plan: SpeakerPlan | undefined;
  /** False: the routers refuse the sessions that are reported from now on. */
  isAccepted = true;

  constructor(host: PortHost, around: Surroundings) {
    this.#host = host;
    this.#around = around;
  }

  perform({ plan }: Call): void {
    this.plan = plan;
    if (plan === undefined) return;
    const sessions = plan.peers.map(({ name }) => ({ peer: name, isUp: this.isAccepted }));
    const withheld = plan.routes.flatMap(({ resource, use, why = '' }) =>
      use === 'announce' ? [] : [{ resource, why }],
    );
    const { index, agent } = this.#host;
    this.#around.world.onHost(index, 10, () => {
      if (this.#host.agent === agent) agent?.deliver(bgpProtocol.answer({ sessions, withheld }));
    });
  }
}
