import type { Happening } from '../model/event.ts';
import type { Mood } from './paint.ts';

/** Kinds of events that stand out. */
export const eventMoods: Partial<Readonly<Record<Happening['kind'], Mood>>> = {
  'node-lost': 'bad',
  'node-down': 'bad',
  'node-reset': 'bad',
  'contact-lost': 'bad',
  'lease-ended': 'bad',
  'pause-ended': 'bad',
  failed: 'bad',
  'update-halted': 'bad',
  'alone-failed': 'bad',
  'alone-started': 'good',
  resumed: 'good',
  'stopped-by-hand': 'warn',
  'started-by-hand': 'good',
  refused: 'warn',
  'node-joined': 'good',
  done: 'good',
};
