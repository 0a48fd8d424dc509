import { describe, expect, it } from 'vitest';
import { type Instant, instant } from '../../../src/base/instant.ts';
import { Prng } from '../../../src/base/prng.ts';
import {
  FenceRunner,
  type FenceRunnerEffect,
  type FenceRunnerFacts,
} from '../../../src/core/fencing/fence-runner.ts';
import {
  type FenceDevice,
  type FenceRequest,
  type FenceRun,
  type FenceRunResult,
  type FencingStatus,
  noFencing,
  noFencingStatus,
} from '../../../src/model/fencing/fencing.ts';
import { alpha, beta } from '../store/store-world.ts';
import { device } from './fence-world.ts';

const off: FenceRunResult = { status: 'done', exitCode: 2, reason: 'OFF', power: 'off' };
const ok: FenceRunResult = { status: 'done', exitCode: 0, reason: 'ON', power: 'on' };
/** Of an agent that prints nothing; and of one that could not even begin (`EC_BAD_ARGS` is 2 as well). */
const exitCode2: FenceRunResult = { status: 'done', exitCode: 2, reason: 'exit code 2' };
const failed: FenceRunResult = { status: 'done', exitCode: 1, reason: 'wrong password' };
const late: FenceRunResult = { status: 'timed-out', exitCode: 1, reason: 'no answer' };

function requestOf(action: 'off' | 'on', runner = alpha): FenceRequest {
  return {
    id: 4,
    node: beta,
    incarnation: 9,
    action: 'reboot',
    cause: { kind: 'lost' },
    by: 'cluster',
    atMs: 0,
    phase: action === 'off' ? 'open' : 'proven',
    sinceMs: 0,
    rounds: 0,
    level: 0,
    levelFailed: false,
    off: [],
    on: [],
    tries: [
      { number: 1, device: 'ipmi', action, runner, runnerIncarnation: 7, atMs: 0, end: undefined },
    ],
  };
}

/** A runner on alpha, with what it asked for. */
class RunnerWorld {
  readonly runner = new FenceRunner(alpha, new Prng(1), 100);
  now: Instant = instant(0);
  devices: readonly FenceDevice[] = [{ ...device('ipmi', beta), checkEveryMs: undefined }];
  status: FencingStatus = noFencingStatus;
  effects: FenceRunnerEffect[] = [];

  facts(change: Partial<FenceRunnerFacts> = {}): void {
    const facts = {
      fencing: { ...noFencing, devices: this.devices },
      status: this.status,
      incarnation: 7,
      joined: [alpha],
      wallMs: this.now,
      ...change,
    };
    this.effects = [...this.runner.step({ kind: 'facts', facts }, this.now)];
  }

  want(...requests: readonly FenceRequest[]): void {
    this.status = { ...this.status, requests };
    this.facts();
  }

  /** The run that was asked for last. */
  get run(): FenceRun {
    const run = this.effects.findLast((effect) => effect.kind === 'run');
    if (run === undefined) throw new Error('nothing was asked for');
    return run.run;
  }

  answer(result: FenceRunResult): void {
    const { id } = this.run;
    this.effects = [...this.runner.step({ kind: 'run-done', run: id, result }, this.now)];
  }

  pass(ms: number): void {
    this.now = instant(this.now + ms);
    this.effects = [...this.runner.step({ kind: 'wake' }, this.now)];
  }

  get result(): FenceRunnerEffect | undefined {
    return this.effects.find((effect) => effect.kind === 'result');
  }
}

describe('a try', () => {
  it('switches off, asks, and succeeds only when the answer is off', () => {
    const world = new RunnerWorld();
    world.want(requestOf('off'));
    expect(world.run).toMatchObject({ action: 'off', plug: 'beta', timeoutMs: 10_000 });
    world.answer(ok);
    expect(world.run.action).toBe('status');
    world.answer(ok); // Still on.
    expect(world.result).toBeUndefined();
    world.pass(250);
    expect(world.run.action).toBe('status');
    world.answer(off);
    expect(world.result).toMatchObject({ request: 4, try: 1, succeeded: true });
  });

  it.each([ok, failed, late])(
    'of a device without a status has its own result: $reason',
    (result) => {
      const world = new RunnerWorld();
      world.want(requestOf('off'));
      world.answer({ ...result, hasNoStatus: true });
      expect(world.result).toMatchObject({ succeeded: result === ok, reason: result.reason });
    },
  );

  it('a switch that fails, on what is off already, is judged by the status', () => {
    const world = new RunnerWorld();
    world.want(requestOf('off'));
    world.answer(failed);
    world.answer(off);
    expect(world.result).toMatchObject({ succeeded: true });
  });

  it('an agent that ends with 2 whatever it is asked proves nothing', () => {
    const world = new RunnerWorld();
    world.want(requestOf('off'));
    world.answer(exitCode2);
    world.answer(exitCode2);
    expect(world.result).toMatchObject({
      succeeded: false,
      reason: expect.stringContaining("without 'Status: OFF'"),
    });
  });

  it('an agent that prints no status is believed where the device took the command', () => {
    const world = new RunnerWorld();
    world.want(requestOf('off'));
    world.answer({ status: 'done', exitCode: 0, reason: 'done' });
    world.answer(exitCode2);
    expect(world.result).toMatchObject({ succeeded: true });
  });

  it('an agent that has printed the status before has to print it for off as well', () => {
    const world = new RunnerWorld();
    world.want(requestOf('off'));
    world.answer(ok);
    world.answer(ok);
    world.pass(250);
    world.answer(exitCode2);
    expect(world.result).toBeUndefined();
    world.pass(250);
    world.answer(off);
    expect(world.result).toMatchObject({ succeeded: true });
  });

  it('a device that does not take the command has failed as soon as it does not say off either', () => {
    const world = new RunnerWorld();
    world.want(requestOf('off'));
    world.answer(failed);
    world.answer(failed);
    expect(world.result).toMatchObject({ succeeded: false, reason: 'wrong password' });
  });

  it('a device that says that it has done it, and goes on saying on, has failed when its time is over', () => {
    const world = new RunnerWorld();
    world.want(requestOf('off'));
    world.answer(ok);
    for (let ms = 0; ms < 9500; ms += 250) {
      world.answer(ok);
      world.pass(250);
    }
    world.answer(ok);
    expect(world.result).toBeUndefined();
    world.pass(600);
    expect(world.result).toMatchObject({
      succeeded: false,
      reason: 'the device accepted the command; but the device reports that the power is still on',
    });
  });

  it('what the device said of the power outlasts a last question without an answer', () => {
    const world = new RunnerWorld();
    world.want(requestOf('off'));
    world.answer(ok);
    for (let ms = 0; ms < 9500; ms += 250) {
      world.answer(ok);
      world.pass(250);
    }
    world.answer(late);
    world.pass(600);
    expect(world.result).toMatchObject({
      succeeded: false,
      reason: 'the device accepted the command; but the device reports that the power is still on',
    });
  });

  it('a device that hangs has failed when its time is over', () => {
    const world = new RunnerWorld();
    world.want(requestOf('off'));
    world.now = instant(10_000);
    world.answer(late);
    expect(world.result).toMatchObject({ succeeded: false, reason: 'no answer' });
  });

  it('without a program or a secret it fails immediately', () => {
    const world = new RunnerWorld();
    world.want(requestOf('off'));
    world.answer({ status: 'refused', exitCode: 1, reason: 'there is no fence agent' });
    expect(world.result).toMatchObject({ succeeded: false, reason: 'there is no fence agent' });
  });

  it('switching on is asked once and not proven', () => {
    const world = new RunnerWorld();
    world.want(requestOf('on'));
    world.answer(failed);
    expect(world.result).toMatchObject({ succeeded: false, reason: 'wrong password' });
  });

  it('is ended when the log wants it no more, so that it cannot hit a node that came back', () => {
    const world = new RunnerWorld();
    world.want(requestOf('off'));
    const { id } = world.run;
    world.want({ ...requestOf('off'), phase: 'void' });
    expect(world.effects).toEqual([{ kind: 'cancel', run: id }]);
    world.effects = [...world.runner.step({ kind: 'run-done', run: id, result: ok }, world.now)];
    expect(world.effects).toEqual([]);
  });

  it('of another node, or of an older incarnation of this one, is not begun', () => {
    const world = new RunnerWorld();
    world.want(requestOf('off', beta));
    expect(world.effects).toEqual([]);
    world.status = { ...noFencingStatus, requests: [requestOf('off')] };
    world.facts({ incarnation: 8 });
    expect(world.effects).toEqual([]);
  });
});

describe('looking at devices', () => {
  function looking(): RunnerWorld {
    const world = new RunnerWorld();
    world.devices = [device('ipmi', beta)];
    world.facts();
    world.pass(2000);
    return world;
  }

  const checked = (world: RunnerWorld): FenceRunnerEffect | undefined =>
    world.effects.find((effect) => effect.kind === 'checked');

  it('asks soon after the start whether it is there, and for the power of each node', () => {
    const world = looking();
    expect(world.run.action).toBe('monitor');
    world.answer(ok);
    expect(world.run).toMatchObject({ action: 'status', plug: 'beta' });
    world.answer(ok);
    expect(checked(world)).toMatchObject({ device: 'ipmi', succeeded: true });
    world.pass(59_000);
    expect(world.effects).toEqual([]);
    world.pass(1000);
    expect(world.run.action).toBe('monitor');
  });

  it('a wrong password is told, and asked about again within a minute', () => {
    const world = new RunnerWorld();
    world.devices = [{ ...device('ipmi', beta), checkEveryMs: 3_600_000 }];
    world.facts();
    world.pass(2000);
    world.answer(failed);
    expect(checked(world)).toMatchObject({ succeeded: false, reason: 'wrong password' });
    world.pass(60_000);
    expect(world.run.action).toBe('monitor');
  });

  it('a device that calls a working member off has the wrong name for it', () => {
    const world = new RunnerWorld();
    world.devices = [device('ipmi', beta)];
    world.facts({ joined: [alpha, beta] });
    world.pass(2000);
    world.answer(ok);
    world.answer(off);
    expect(checked(world)).toMatchObject({ succeeded: false });
  });

  it('a device whose only node is off may say so when it is asked for itself', () => {
    const world = looking();
    world.answer(exitCode2);
    expect(world.run.action).toBe('status');
    world.answer(off);
    expect(checked(world)).toMatchObject({ succeeded: true });
  });

  it('an agent that ends with 2 whatever it is asked is told as a device that fails', () => {
    const world = looking();
    world.answer(exitCode2);
    world.answer(exitCode2);
    expect(checked(world)).toMatchObject({
      succeeded: false,
      reason: expect.stringContaining("without 'Status: OFF'"),
    });
  });

  it('is done immediately when somebody asks for it', () => {
    const world = looking();
    world.answer(ok);
    world.answer(ok);
    world.status = { ...noFencingStatus, checkAsked: 55 };
    world.facts();
    expect(world.run.action).toBe('monitor');
    world.answer(ok);
    world.answer(ok);
    expect(checked(world)).toMatchObject({ asked: 55 });
  });

  it('a check that is requested during another one follows it', () => {
    const world = new RunnerWorld();
    world.devices = [{ ...device('ipmi', beta), checkEveryMs: 3_600_000 }];
    world.facts();
    world.pass(2000);
    const { effects } = world;
    world.status = { ...noFencingStatus, checkAsked: 55 };
    world.facts();
    world.effects = effects;
    for (const asked of [0, 55]) {
      world.answer(ok);
      world.answer(ok);
      expect(checked(world)).toMatchObject({ asked });
    }
  });

  it('a device that this node shall not run, or that fences only this node, is left alone', () => {
    const world = new RunnerWorld();
    world.devices = [{ ...device('ipmi', beta), runners: ['beta'] }, device('own', alpha)];
    world.facts();
    expect(world.runner.deadline()).toBeUndefined();
  });
});

describe('a device of disks', () => {
  it('is checked every five seconds, and only news are reported', () => {
    const world = new RunnerWorld();
    world.devices = [{ ...device('san', beta), disks: ['/a'], checkEveryMs: 3_600_000 }];
    world.facts();
    const reports = [ok, ok, failed, failed, ok].map((result) => {
      world.pass(5000);
      world.answer({ ...result, hasNoStatus: true });
      return world.effects.filter(({ kind }) => kind === 'checked').length;
    });
    expect(reports).toEqual([1, 0, 1, 0, 1]);
  });
});
