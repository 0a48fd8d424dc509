import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { earlyAddressStops } from './config/early-address-stop.ts';

export const featureConfig: FeatureConfig = { keys: [], hazards: earlyAddressStops };
