import { ofStatus } from './of-status.ts';
import { ofDoctor, ofWhy } from './of-why.ts';
import type { RemedyCase } from './scene.ts';

export const inSimulation: readonly RemedyCase[] = [...ofStatus, ...ofWhy, ...ofDoctor];
