import { mkdirSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { targetsOf } from '../../../src/core/membership/stop-plan.ts';
import { GateStops } from '../../../src/heart/gate-stops.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { BusClient } from '../../../src/runtime/dbus/bus-client.ts';
import { ControlGroupGate } from '../../../src/runtime/gate/control-group-gate.ts';
import { Descendants } from '../../../src/runtime/gate/descendants.ts';
import { hostMounts } from '../../../src/runtime/hazards/mounts.ts';
import { SystemdUnits } from '../../../src/runtime/systemd/systemd-units.ts';
import { until } from './support.ts';

/*
 * Runs inside a machine of the test and does there, one after another, what the test asks for: a
 * line of JSON with the name of the call and its arguments, answered by a line with its result.
 * What happens by itself is told as `event`.
 */

const [, , root = ''] = process.argv;
mkdirSync(root, { recursive: true });
const gate = new ControlGroupGate(root, new Descendants('/run/operations'));
const say = (message: object): boolean => process.stdout.write(`${JSON.stringify(message)}\n`);
const units = new SystemdUnits({
  gate,
  permitDirectory: '/run/holdfast-test/units',
  onExited: (instance, detail) => say({ event: { instance, detail } }),
  onHold: (instance) => say({ event: { instance, detail: 'by hand' } }),
  onAppeared: (unit) => say({ event: { appeared: unit } }),
});

let left: readonly string[] = [];
const stops = new GateStops(gate, { removeAll: () => {} }, (_, progress) => {
  left = progress.left;
});

const counts = { sent: 0, open: 0, openMax: 0 };
const { call: send } = BusClient.prototype;
BusClient.prototype.call = function counted(...args) {
  counts.sent += 1;
  counts.open += 1;
  counts.openMax = Math.max(counts.openMax, counts.open);
  return send.apply(this, args).finally(() => {
    counts.open -= 1;
  });
};

const intervals: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  start: {},
  stop: {},
  monitor: { interval: '10000' },
  probe: { interval: '0' },
};

const calls: Readonly<Record<string, (...rest: never[]) => unknown>> = {
  perform: (
    action: 'start' | 'stop' | 'monitor' | 'probe',
    unit: string,
    incarnation: number,
    timeoutMs: number,
    more: object = {},
  ) =>
    units.perform(
      {
        id: 1,
        instance: instanceId(unit),
        agent: { kind: 'systemd', unit },
        action: action === 'probe' ? 'monitor' : action,
        parameters: {},
        meta: intervals[action] ?? {},
        timeoutMs,
        incarnation,
        exclusive: true,
        ...more,
      },
      unit,
    ),
  open: (incarnation: number) => gate.open(incarnation),
  putDown: (incarnation: number, groups: string[]) => gate.putDown(incarnation, 'kill', groups),
  left: (incarnation: number, groups: string[]) => gate.left(incarnation, groups),
  controlGroups: async (unit: string) => {
    await until(() => !units.reachOf(unit).isIncomplete);
    return units.reachOf(unit).controlGroups;
  },
  reach: (unit: string) => units.reachOf(unit),
  hazards: (unit: string) => units.hazardsOf(instanceId(unit), hostMounts()),
  /** What the heart does at the end of the lease, until nothing is left. */
  async leaseEnds(unit: string, how: 'pause' | 'kill') {
    const entries = [{ instance: instanceId(unit), ...units.reachOf(unit) }];
    const action = { kind: 'put-down', incarnation: 5, signal: 'kill' } as const;
    const pause = how === 'pause' && { pause: { kills: false } };
    const targets = targetsOf(entries, { ...action, ...pause }, undefined);
    await until(() => {
      stops.putDown({ ...action, ...targets, gate: 5, addresses: [] });
      return left.length === 0;
    });
  },
  thaw: (unit: string) =>
    stops.thaw(5, units.reachOf(unit).controlGroups, units.reachOf(unit).commandPermits),
  /** Performs an action for many units at once. */
  all: (action: never, names: never[]) =>
    Promise.all(names.map((unit) => calls.perform?.(...([action, unit, 5, 120_000] as never[])))),
  allowHolds: (names: string[]) => units.allowHolds(names),
  busCalls: () => counts,
  prepare: (names: string[], incarnation: number) =>
    units.prepare(names.map((unit) => ({ unit, gate: incarnation }))),
  kill: (pid: number) => process.kill(pid, 'SIGKILL'),
};

for await (const line of createInterface({ input: process.stdin })) {
  const { call, args } = JSON.parse(line) as { call: string; args: never[] };
  say({ answer: (await calls[call]?.(...args)) ?? null });
}
units.close();
