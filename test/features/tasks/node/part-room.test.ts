import { describe, expect, test } from 'vitest';
import { taskSettings } from '../../../../src/features/tasks/config/settings.ts';
import type { TaskConfig } from '../../../../src/features/tasks/model.ts';
import { PartRoom } from '../../../../src/features/tasks/node/part-room.ts';
import { nodeId, resourceId } from '../../../../src/model/ids.ts';
import type { Amounts } from '../../../../src/model/rules/capacity.ts';
import { complete } from '../../../../src/model/settings/setting.ts';
import { Script } from '../../../core/scheduler/script.ts';

const alpha = nodeId('alpha');

function task(uses: Amounts): TaskConfig {
  return { ...complete(taskSettings, { run: 'true', uses }), id: resourceId('render') };
}

function cluster(script: string): Script {
  const made = new Script();
  made.run(
    `nodes alpha bravo\noption placement utilization\ncapacity alpha cpu=8 memory=16\n${script}`,
  );
  return made;
}

/** Number of parts with one processor that fit on alpha now. */
function roomIn({ world }: Script): number {
  const { state, wallMs } = world;
  const around = { state, wallMs, self: alpha, incarnation: world.incarnation(alpha) };
  return new PartRoom([], around).take(task({ cpu: 1 }), 100);
}

describe('the capacity for parts of tasks', () => {
  test('is shared by all tasks of the node, with those that run', () => {
    const { world } = cluster('settle');
    const around = { state: world.state, wallMs: 0, self: alpha, incarnation: 1 };
    const render = task({ cpu: 1, memory: 3 });
    const room = new PartRoom([{ config: render, parts: 2 }], around);
    expect(room.take(render, 1)).toBe(1);
    expect(room.take(task({ cpu: 2 }), 100)).toBe(2);
    expect(room.take(render, 100)).toBe(1);
    expect(room.take(task({ memory: 5 }), 1)).toBe(0);
    expect(room.take(task({ disk: 1 }), 1)).toBe(0);
  });

  test('is what resources leave, from the order to start to the end of the stop', () => {
    const script = cluster('primitive db\nuses db cpu=5\nsettle');
    expect(roomIn(script)).toBe(3);
    script.run('set db stopped\ngive');
    expect(roomIn(script)).toBe(3);
    script.run('answer stop db on alpha');
    expect(roomIn(script)).toBe(8);
    script.run('set db\ngive');
    expect(roomIn(script)).toBe(3);
  });

  test('stays reserved for a resource that is being restarted, for a minute', () => {
    const script = cluster('primitive db\nuses db cpu=5\nsettle\nfail db alpha 1 dead\ngive');
    script.run('answer stop db on alpha');
    expect(roomIn(script)).toBe(3);
    script.run('clock 61s');
    expect(roomIn(script)).toBe(8);
  });
});
