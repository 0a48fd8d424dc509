import type { SimulatedFeature } from '../simulated-feature.ts';
import { VolumePort } from '../volumes/volume-port.ts';

export const simulatedFeature: SimulatedFeature = {
  port: (host, surroundings) => new VolumePort(host, surroundings),
};
