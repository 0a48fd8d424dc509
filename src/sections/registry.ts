import { alerts } from '../features/alerts/state.ts';
import { coordination } from '../features/coordination/state.ts';
import { farms } from '../features/farms/state.ts';
import { services } from '../features/services/state.ts';
import { tasks } from '../features/tasks/state.ts';
import { kept } from './kept/kept.ts';
import type { Section } from './section.ts';
import { tickets } from './tickets/tickets.ts';
import { tokens } from './tokens/tokens.ts';

/** Every section of the replicated state. */
export const registry: readonly Section[] = [
  alerts,
  tickets,
  kept,
  tokens,
  coordination,
  services,
  farms,
  tasks,
];
