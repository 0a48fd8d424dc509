import { describe, expect, test } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import {
  UNREPORTED_MAX,
  UnreportedEvents,
} from '../../../src/core/node/observe/unreported-events.ts';
import { instanceId, nodeId } from '../../../src/model/ids.ts';

const stopped = {
  kind: 'alone-stopped',
  node: nodeId('alpha'),
  instance: instanceId('web'),
} as const;
const WALL_MS = 1_800_000_000_000;

function afterReboot(wallAtBootMs: number): readonly number[] {
  const before = new UnreportedEvents([], WALL_MS, instant(0));
  before.add(stopped, instant(1000), 0);
  before.add(stopped, instant(4000), 0);
  const after = new UnreportedEvents(before.stored(), wallAtBootMs, instant(0));
  return after.reports(instant(0)).map(({ agoMs }) => agoMs);
}

describe('events that wait for a quorum', () => {
  test('keep their age over a reboot', () => {
    expect(afterReboot(WALL_MS + 60_000)).toEqual([59_000, 56_000]);
  });

  test('keep their distances if the host boots into the past', () => {
    expect(afterReboot(0)).toEqual([3000, 0]);
  });

  test('are limited: the first and the newest stay, and those between are counted', () => {
    const events = new UnreportedEvents([], WALL_MS, instant(0));
    for (let at = 1; at <= 1000; at += 1) events.add(stopped, instant(at), 0);
    const reports = events.reports(instant(1000));
    expect(reports).toHaveLength(UNREPORTED_MAX);
    expect([reports[0]?.agoMs, reports.at(-1)?.agoMs]).toEqual([999, 0]);
    expect(reports.filter(({ what }) => what.kind === 'events-dropped')).toMatchObject([
      { what: { count: 1000 - (UNREPORTED_MAX - 1) } },
    ]);
  });
});
