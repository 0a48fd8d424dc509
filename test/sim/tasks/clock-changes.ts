import { zoneOf } from './second-calendar.ts';

/** Both hemispheres, a shift by half an hour, one at midnight, and one that was given up. */
export const zones: readonly string[] = [
  'Europe/Berlin',
  'America/New_York',
  'Australia/Lord_Howe',
  'America/Santiago',
  'America/Sao_Paulo',
];

const fromMs = Date.UTC(2017, 0, 1);
const untilMs = Date.UTC(2027, 0, 1);

/** Every change of the clocks of these zones in ten years. */
export const clockChanges: readonly { readonly zone: string; readonly atMs: number }[] =
  zones.flatMap((zone) =>
    zoneOf(zone)
      .changes(fromMs, untilMs)
      .map((atMs) => ({ zone, atMs })),
  );
