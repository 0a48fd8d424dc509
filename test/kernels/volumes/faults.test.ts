import { it } from 'vitest';
import { runFaults } from './random-faults.ts';

const minutes = Number(process.env.HOLDFAST_VOLUME_MINUTES ?? 10);

it(
  'loses no confirmed write, and returns to two copies without a command',
  () => runFaults({ minutes, only: process.env.HOLDFAST_VOLUME_FAULTS?.split(',') }),
  (minutes + 60) * 60_000,
);
