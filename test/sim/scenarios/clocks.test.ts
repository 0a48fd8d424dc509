import { expect, it } from 'vitest';
import { ClockDrill } from '../clock-drill.ts';
import { setAhead, YEAR_MS } from '../lasting-faults.ts';
import { Cluster, statusOf } from '../support/cluster.ts';

it.each([
  [3, 'leader'],
  [2, 'leader'],
  [1, 'all'],
  [3, 'all until a power cut'],
] as const)('of %i nodes, a clock that is years ahead changes no end: %s', (nodes, which) => {
  const { simulation } = new Cluster({ nodes }).start();
  new ClockDrill(simulation).run(which);
  expect(simulation.failure).toBeUndefined();
});

it('a leader that has booted with a wrong clock takes that of the other nodes', () => {
  const cluster = new Cluster({ nodes: 3, hasNtp: true }).start();
  const { hosts } = cluster.simulation;
  const leader = cluster.leader();
  const beforeMs = statusOf(cluster, leader).wallMs;
  for (const host of hosts) host.powerOff();
  for (const host of hosts) host.powerOn();
  // Whichever node is elected, it has a clock of its own or is outvoted.
  for (const wrong of hosts) {
    const repair = setAhead([wrong], 5 * YEAR_MS);
    cluster.untilWhole(20_000);
    cluster.run(2000);
    expect(statusOf(cluster, cluster.leader()).wallMs - beforeMs).toBeLessThan(120_000);
    repair();
    for (const host of hosts) host.powerOff();
    for (const host of hosts) host.powerOn();
  }
});

it('hosts that boot into the past and then get the time count how long they were off', () => {
  const cluster = new Cluster({ nodes: 1, hasNtp: true }).start();
  const host = cluster.host(0);
  const createdMs = (): number | undefined => host.agent?.state?.revisions[0]?.atMs;
  const beforeMs = createdMs() ?? 0;
  host.powerOff();
  host.powerOn();
  host.stepWallClock(-30 * YEAR_MS);
  cluster.untilWhole(20_000);
  expect(createdMs()).toBeLessThan(beforeMs - 29 * YEAR_MS);
  host.stepWallClock(31 * YEAR_MS);
  cluster.run(1000);
  expect(Math.abs((createdMs() ?? 0) - beforeMs)).toBeLessThan(60_000);
});

it('the time in which they were off does not end a disarming that began after their boot', () => {
  const cluster = new Cluster({ nodes: 1, hasNtp: true }).start();
  const host = cluster.host(0);
  host.powerOff();
  host.powerOn();
  host.stepWallClock(-30 * YEAR_MS);
  cluster.untilWhole(20_000);
  cluster.askAndWait(0, { kind: 'disarm', forMs: 3_600_000, by: 'test' }, 2000);
  host.stepWallClock(31 * YEAR_MS);
  cluster.run(5000);
  expect(statusOf(cluster, host).facts.disarmed?.phase).toBe('on');
});

it('the restarted agent of a leader does not spread its wrong clock', () => {
  const cluster = new Cluster({ nodes: 3, hasNtp: true }).start();
  const leader = cluster.leader();
  const other = cluster.otherThan(leader);
  const createdMs = (): number | undefined => other.agent?.state?.revisions[0]?.atMs;
  const beforeMs = createdMs();
  setAhead([leader], 5 * YEAR_MS);
  cluster.run(1000);
  leader.killAgent();
  const isAhead = (): boolean => statusOf(cluster, other).wallMs - (beforeMs ?? 0) > YEAR_MS;
  expect(cluster.simulation.waitFor(3000, isAhead, 20)).toBe(false);
  expect(createdMs()).toBe(beforeMs);
});
