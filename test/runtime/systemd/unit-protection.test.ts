import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type Patience, patienceOf } from '../../../src/runtime/systemd/patience.ts';
import { NoAnswer } from '../../../src/runtime/systemd/systemd-connection.ts';
import { readFamily } from '../../../src/runtime/systemd/unit-family.ts';
import { UnitProtection } from '../../../src/runtime/systemd/unit-protection.ts';
import { dropInText, needsPath, UnitTies } from '../../../src/runtime/systemd/unit-ties.ts';
import { removeScratch } from '../../remove-scratch.ts';
import { unitOf } from './units.ts';

const patience = patienceOf(60_000);
const parts: Readonly<Record<string, readonly string[]>> = {
  'postgresql.service': ['postgresql@main.service'],
};

let directory: string;
let running: Set<string>;
/** What systemd does when it is asked; for tests that disturb it. */
let answer: (unit: string) => void;
let reload: (patience: Patience) => Promise<void>;
let reloads: number;
let protection: UnitProtection;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'unit-protection-'));
  mkdirSync(join(directory, 'system'));
  writeFileSync(join(directory, 'gate'), '');
  running = new Set();
  answer = () => {};
  reload = async () => {};
  reloads = 0;
  protection = new UnitProtection({
    table: {
      read: async (unit) => {
        answer(unit);
        return await familyOf(unit);
      },
      setResources: () => {},
    },
    reload: (given) => {
      reloads += 1;
      return reload(given);
    },
    loadedUnits: async () => new Set(running),
    onReleased: () => {},
    ties: new UnitTies({
      gate: { pathWhileOpen: () => join(directory, 'gate') },
      unitDirectory: join(directory, 'system'),
      permitDirectory: join(directory, 'permits'),
    }),
    isFollowed: (path) => running.has(path),
  });
});
afterEach(() => {
  protection.close();
  removeScratch(directory);
});

function familyOf(name: string) {
  return readFamily(name, {
    unit: async (id) =>
      unitOf(id, { parts: parts[id] ?? [], activeState: running.has(id) ? 'active' : 'inactive' }),
    isResource: () => false,
  });
}

/** Whether systemd would start a unit that somebody asks for. */
function mayStart(unit: string): boolean {
  const file = join(directory, `system/${unit}.d/50-holdfast.conf`);
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  return [...text.matchAll(/^AssertPathExists=(.*)$/gm)].every(([, path = '']) => existsSync(path));
}

async function start(unit: string, given: Patience = patience): Promise<void> {
  await protection.tie(await familyOf(unit), 5, given);
  protection.permit(unit);
}

describe('a unit that consists of parts', () => {
  const whole = 'postgresql.service';
  const part = 'postgresql@main.service';

  test('starts on a standby as little as its parts do', async () => {
    await protection.prepare(new Map([[whole, 5]]));
    expect([mayStart(whole), mayStart(part)]).toEqual([false, false]);
    await start(whole);
    expect([mayStart(whole), mayStart(part)]).toEqual([true, true]);
    await protection.prepare(new Map([[whole, 5]]));
    expect([mayStart(whole), mayStart(part)]).toEqual([true, true]);
    protection.revoke(whole);
    await protection.stopped(await familyOf(whole), patience);
    expect([mayStart(whole), mayStart(part)]).toEqual([false, false]);
    expect(reloads).toBe(1);
  });

  test('is released together with them, once it is down', async () => {
    await protection.prepare(new Map([[whole, 5]]));
    await start(whole);
    for (const unit of [whole, part]) running.add(unit);
    await protection.prepare(new Map());
    running.clear();
    protection.revoke(whole);
    expect([mayStart(whole), mayStart(part)]).toEqual([false, false]);
    await protection.stopped(await familyOf(whole), patience);
    expect([mayStart(whole), mayStart(part)]).toEqual([true, true]);
    expect(reloads).toBe(2);
  });
});

describe('the mark of a skipped start', () => {
  const marks = (): readonly string[] => readdirSync(join(directory, 'permits-skipped'));
  const known = (...units: readonly string[]) => new Map(units.map((unit) => [unit, 5]));

  /** As packaging/ask-start does on a standby. */
  function skip(unit: string): void {
    mkdirSync(join(directory, 'permits-skipped'), { recursive: true });
    writeFileSync(join(directory, 'permits-skipped', unit), '');
  }

  test('is removed with its resource, and stays for the others', async () => {
    await protection.prepare(known('web.service', 'db.service'));
    for (const unit of ['web.service', 'db.service']) skip(unit);
    await protection.prepare(known('db.service'));
    expect(marks()).toEqual(['db.service']);
  });

  test('is removed if its unit stops only after the resource is gone', async () => {
    await protection.prepare(known('web.service'));
    running.add('web.service');
    await protection.prepare(known());
    running.clear();
    skip('web.service');
    await protection.stopped(await familyOf('web.service'), patience);
    expect(marks()).toEqual([]);
  });

  test('from the boot is removed if its resource was deleted while the node was off', async () => {
    skip('web.service');
    await protection.prepare(known());
    expect(marks()).toEqual([]);
  });
});

describe('an invitation', () => {
  const unit = 'web.service';
  const known = new Map([[unit, undefined]]);

  test('outlasts a stop by the cluster, and its end leaves the permit of a start', async () => {
    await protection.prepare(known);
    protection.invite([unit]);
    protection.revoke(unit);
    expect(mayStart(unit)).toBe(true);
    protection.invite([]);
    expect(mayStart(unit)).toBe(false);
    protection.invite([unit]);
    await start(unit);
    protection.invite([]);
    expect(mayStart(unit)).toBe(true);
  });

  test('of a former agent ends', async () => {
    await protection.prepare(known);
    const gate = { pathWhileOpen: () => undefined };
    new UnitTies({ gate, unitDirectory: '', permitDirectory: join(directory, 'permits') }).invite([
      unit,
    ]);
    expect(mayStart(unit)).toBe(true);
    await protection.prepare(known);
    expect(mayStart(unit)).toBe(false);
  });
});

describe('the units of the configuration', () => {
  const all = new Map([
    ['web.service', 5],
    ['foo@.service', 5],
    ['db.service', 5],
  ]);

  test('are protected although systemd refuses one of them', async () => {
    answer = (unit) => {
      if (unit === 'foo@.service') throw new Error('Unit name foo@.service is missing an instance');
    };
    await protection.prepare(all);
    expect([mayStart('web.service'), mayStart('db.service')]).toEqual([false, false]);
    expect(reloads).toBe(1);
  });

  test('are protected as soon as a silent systemd answers, also if it was silent in the reload', async () => {
    let silences = 2;
    answer = () => {
      silences -= 1;
      if (silences >= 0) throw new NoAnswer('no answer');
    };
    reload = async () => {
      if (reloads === 1) throw new NoAnswer('no answer');
    };
    await protection.prepare(all);
    expect([...all.keys()].map(mayStart)).toEqual([false, false, false]);
    expect(reloads).toBe(2);
  });
});

test('a unit that a resource agent leaves running for others may start without the lease again', async () => {
  await protection.prepare(new Map([['web.service', 5]]));
  const drop = join(directory, 'system/rpcbind.service.d');
  mkdirSync(drop);
  writeFileSync(join(drop, '50-holdfast.conf'), dropInText([needsPath('/gone')]));
  expect(mayStart('rpcbind.service')).toBe(false);
  protection.abandon(['rpcbind.service', 'web.service']);
  expect([mayStart('rpcbind.service'), mayStart('web.service')]).toEqual([true, false]);
  await expect.poll(() => reloads).toBe(2);
});

test('a start that is cancelled does not cancel the reload that another one waits for', async () => {
  const read = Promise.withResolvers<void>();
  reload = ({ signal }) =>
    new Promise((resolve, reject) => {
      signal?.addEventListener('abort', () => reject(new Error('cancelled')));
      void read.promise.then(resolve);
    });
  const abort = new AbortController();
  const first = start('web.service', patienceOf(60_000, abort.signal));
  const hasEnded = expect(first).rejects.toThrow('cancelled');
  const second = start('db.service');
  await expect.poll(() => reloads).toBe(1);
  abort.abort();
  await hasEnded;
  read.resolve();
  await second;
  expect(reloads).toBe(1);
});

test('a unit that was already running belongs to the host until the cluster acts on it', async () => {
  const units = ['own.service', 'idle.service'];
  running.add('own.service');
  await protection.prepare(new Map(units.map((unit) => [unit, 5])));
  expect(units.map((unit) => protection.isForeign(unit))).toEqual([true, false]);
  await start('own.service');
  expect(protection.isForeign('own.service')).toBe(false);
});

test('a unit that was started just before its early addition is reloaded, and may still be restarted', async () => {
  await protection.prepare(new Map());
  reloads = 0;
  answer = () => running.add('a.service');
  await protection.prepare(new Map([...'abcd'].map((name) => [`${name}.service`, 1])));
  expect([reloads, mayStart('a.service'), mayStart('b.service')]).toEqual([1, true, false]);
});
