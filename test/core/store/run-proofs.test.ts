import { describe, expect, test } from 'vitest';
import { configOf } from '../../cli/support/status-fixture.ts';
import { alpha, beta, StoreWorld } from './store-world.ts';

const config = (maintenance) =>
  configOf(`cluster: test
options: { two-node: false, takeover: lease, maintenance: ${maintenance} }
resources: { app: { agent: "systemd:app" }, other: { agent: "systemd:other" } }`);

/** alpha runs `app`. */
class World extends StoreWorld {
  constructor(level = 28) {
    super(config(false));
    this.join(alpha, beta);
    for (const node of [alpha, beta]) this.apply({ kind: 'program', node, version: '2', level });
    this.apply({ kind: 'raise-level', level, by: 'root' });
    for (const id of ['app', 'other'])
      for (const node of [alpha, beta]) this.answer(this.order('probe', id, node), 7);
    this.answer(this.order('start', 'app', alpha));
  }

  setMaintenance(isOn) {
    const ifVersion = this.state.configVersion;
    this.apply({ kind: 'configure', config: config(isOn), ifVersion, by: 'root', what: '' });
  }

  lose(proof = 'lease') {
    const member = { node: alpha, incarnation: this.incarnation(alpha) };
    this.apply({ kind: 'lost', ...member });
    this.apply({ kind: 'down', ...member, proof });
  }

  comeBack(more) {
    const previous = this.incarnation(alpha);
    const program = { addresses: [], selfStopMs: 500, version: '2', level: 28 };
    this.apply({ kind: 'join', node: alpha, previous, ...program, ...more });
    expect(this.state.member(alpha).presence).toBe('joined');
  }

  resumes() {
    this.comeBack({ putDown: this.incarnation(alpha), isPaused: true });
    return this.state.instance('app', alpha)?.role === 'started';
  }

  get mayRun() {
    return this.state.runs.some(({ instance }) => instance === 'app');
  }
}

describe('a paused service of a lost node', () => {
  test.each([
    ['continues if only its lease has ended', 'lease', true],
    ['does not continue if a person has confirmed that the node is off', 'confirmed', false],
  ])('%s', (_, proof, resumes) => {
    const world = new World();
    world.lose(proof);
    expect(world.resumes()).toBe(resumes);
  });

  test('does not continue if the start of another one may still enter its gate', () => {
    const world = new World();
    expect(world.order('start', 'other', alpha)).toBeDefined();
    world.lose();
    expect(world.resumes()).toBe(false);
  });
});

describe.each([
  ['the end of the lease', (world) => world.lose()],
  ['a join after a boot', (world) => world.comeBack({ isAfterBoot: true })],
])('%s', (_, event) => {
  test.each([
    ['ends a run under the lease', false],
    ['does not end a released run', true],
  ])('%s', (_name, isReleased) => {
    const world = new World();
    world.setMaintenance(isReleased);
    event(world);
    expect(world.mayRun).toBe(isReleased);
  });
});

test.each([
  [24, 'stopped'],
  [25, undefined],
])('after a maintenance at feature level %i, the role on another node is %s', (level, role) => {
  const world = new World(level);
  world.setMaintenance(true);
  world.setMaintenance(false);
  expect(world.state.instance('app', beta)?.role).toBe(role);
});
