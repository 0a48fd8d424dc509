import { bgpProtocol, type SpeakerPlan } from '../../../src/features/bgp/model/speaker.ts';
import type { SimulatedFeature, SimulatedPort } from '../simulated-feature.ts';

export const simulatedFeature: SimulatedFeature = { port: () => new SpeakerHost() };

interface Call {
  readonly plan: SpeakerPlan | undefined;
}

/** Keeps the last plan for BIRD. Sessions and routers are the subject of `test/e2e/bgp.test.ts`. */
export class SpeakerHost implements SimulatedPort<Call> {
  readonly protocol: typeof bgpProtocol = bgpProtocol;
  plan: SpeakerPlan | undefined;

  perform({ plan }: Call): void {
    this.plan = plan;
  }
}
