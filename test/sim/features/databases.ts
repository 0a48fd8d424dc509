import { CopyHost } from '../databases/copy-host.ts';
import type { SimulatedFeature } from '../simulated-feature.ts';

export const simulatedFeature: SimulatedFeature = {
  port: (host, surroundings) => new CopyHost(host, surroundings),
};
