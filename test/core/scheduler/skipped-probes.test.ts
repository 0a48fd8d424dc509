import { describe, expect, test } from 'vitest';
import { defaultNode, INFINITY_SCORE, type LocationRule } from '../../../src/model/config.ts';
import { instanceId, nodeId, resourceId } from '../../../src/model/ids.ts';
import { Script } from './script.ts';

function cluster(commands: string, level = 12): Script {
  const script = new Script();
  script.run(`nodes alpha bravo charlie\nlevel ${level}\n${commands}`);
  return script;
}

function withoutProbes(commands: string, level = 12): Script {
  const script = cluster(commands, level);
  script.world.configure({ options: { ...script.world.config.options, probes: false } });
  return script;
}

function addRule(
  { world }: Script,
  resource: string,
  node: string,
  score: number,
  probe: NonNullable<LocationRule['probe']>,
): void {
  const place = { resource: resourceId(resource), node: nodeId(node) };
  const rule = { kind: 'location', id: `${resource}-${node}`, ...place, score, probe } as const;
  world.configure({ rules: [...world.config.rules, rule] });
}

function probesOf({ world }: Script): readonly string[] {
  return world.settle().filter((line) => line.startsWith('probe'));
}

describe('settings that turn probes off', () => {
  test('the option: resources start immediately, and a cleanup or a new node brings no probe', () => {
    const script = withoutProbes('primitive web\nprimitive db\nclone dbs db max=1');
    expect(script.run('give')).toMatch(/^start web on \w+\nstart db:\d on \w+$/);
    script.run('settle\nnodes delta\ncleanup web');
    expect(script.run('settle')).toBe('nothing to do');
    expect(script.run('why web')).not.toMatch(/probe/);
  });

  test('a node: only the others are probed', () => {
    const script = cluster('primitive web');
    script.world.configure({ nodes: { bravo: { ...defaultNode, probes: false } } });
    expect(probesOf(script)).toEqual(['probe web on alpha', 'probe web on charlie']);
  });

  test('probe: never, for a group and for a clone; the probes follow when the rules are deleted', () => {
    const script = cluster(
      'primitive ip\nprimitive web\ngroup site ip web\nprimitive db\nclone dbs db',
    );
    addRule(script, 'site', 'charlie', -INFINITY_SCORE, 'never');
    addRule(script, 'dbs', 'charlie', -INFINITY_SCORE, 'never');
    const probes = probesOf(script);
    expect(probes).toHaveLength(6);
    expect(probes.join()).not.toContain('charlie');
    script.run('drop site-charlie\ndrop dbs-charlie');
    expect(probesOf(script).map((line) => line.split(' ').at(-1))).toEqual(
      Array(3).fill('charlie'),
    );
  });

  test('probe: exclusive', () => {
    const script = cluster('primitive web');
    addRule(script, 'web', 'bravo', 100, 'exclusive');
    expect(script.world.settle()).toEqual(['probe web on bravo', 'start web on bravo']);
  });

  test.each([
    ['', 'stop web on alpha\nstart web on bravo'],
    ['migrate', 'migrate-to web on alpha\nmigrate-from web on bravo\nstop web on alpha'],
  ])('a move does not wait for a probe: web %s', (meta, steps) => {
    const script = withoutProbes(`primitive web ${meta}`);
    script.run('settle\nnodes delta\nmove web bravo');
    expect(script.run('settle')).toBe(steps);
  });

  test('all is probed until every node knows these settings', () => {
    expect(probesOf(withoutProbes('primitive web', 11))).toHaveLength(3);
  });
});

describe('without probes, an instance that the cluster has started is not forgotten', () => {
  test('its node joins again', () => {
    const script = withoutProbes('primitive web');
    script.run('settle\njoin alpha\noutside web alpha\nprefer there web bravo inf');
    expect(script.world.settle()).toEqual([
      'probe web on alpha',
      'stop web on alpha',
      'start web on bravo',
    ]);
    expect(script.run('join charlie\nsettle')).toBe('nothing to do');
  });

  test('its start had no answer', () => {
    const script = withoutProbes('primitive web');
    script.run('give\njoin alpha');
    expect(probesOf(script)).toEqual(['probe web on alpha']);
  });

  test('another node has taken it over in the meantime', () => {
    const script = withoutProbes('primitive web');
    expect(script.run('settle\nlose alpha\ndown alpha\nsettle')).toMatch(/start web on bravo$/);
    script.run('restart web\nsettle\njoin alpha\noutside web alpha');
    expect(script.world.settle()).toEqual(expect.arrayContaining(['stop web on alpha']));
    expect([...script.world.running]).toHaveLength(1);
  });

  test('a copy of a clone, also if the clone is deleted before its probe', () => {
    const script = withoutProbes('primitive db\nclone dbs db');
    script.run('settle\njoin alpha');
    expect(probesOf(script)).toEqual(['probe db:0 on alpha']);
    script.run('join alpha\ndelete dbs');
    expect(script.world.settle()).toContain('stop db:0 on alpha');
  });

  test('the state refuses a start there before the probe', () => {
    const script = withoutProbes('primitive web');
    script.run('settle\njoin alpha');
    const { world } = script;
    const node = nodeId('alpha');
    const reason = { rule: 'should-run', resource: resourceId('web') } as const;
    const start = { instance: instanceId('web'), node, action: 'start', reason } as const;
    const orders = [{ ...start, incarnation: world.incarnation(node), takeover: false }];
    world.apply({ kind: 'order', decision: world.state.index, orders });
    expect(world.state.orderCount).toBe(0);
  });

  test('one of two nodes may have started it alone, because it may overlap', () => {
    const script = new Script();
    script.run('nodes alpha bravo\nlevel 12\nprimitive ip');
    const { options, resources } = script.world.config;
    script.world.configure({
      options: { ...options, probes: false },
      resources: resources.map((it) => ({ ...it, meta: { ...it.meta, overlap: 'allowed' } })),
    });
    script.run('settle\njoin alpha');
    expect(probesOf(script)).toEqual(['probe ip on alpha', 'probe ip on bravo']);
  });
});
