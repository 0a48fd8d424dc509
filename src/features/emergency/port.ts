import type { FeaturePort } from '../../daemon/port.ts';
import { EmergencyReturn } from './port/emergency-return.ts';

export const featurePort: FeaturePort = { open: (around) => new EmergencyReturn(around) };
