import { sortedBy } from '../base/order.ts';
import * as features from '../features/sections.ts';
import { authority } from './authority/authority.ts';
import { kept } from './kept/kept.ts';
import type { Section } from './section.ts';
import { tickets } from './tickets/tickets.ts';
import { tokens } from './tokens/tokens.ts';

/** Every section of the replicated state: those of the features, and those of the core. */
export const registry: readonly Section[] = [
  ...sortedBy<Section>(Object.values(features), ({ name }) => name),
  tickets,
  kept,
  tokens,
  authority,
];
