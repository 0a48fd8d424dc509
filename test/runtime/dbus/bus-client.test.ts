import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { createConnection, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { defined } from '../../../src/base/assert.ts';
import {
  BusClient,
  BusError,
  type BusSignal,
  busDriver,
} from '../../../src/runtime/dbus/bus-client.ts';
import { removeScratch } from '../../remove-scratch.ts';

/** The limit only bounds what hangs, because the machine may be busy. */
const waitMs = 60_000;

let directory: string;
let busPath: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-dbus-'));
  busPath = join(directory, 'bus');
});
afterEach(() => removeScratch(directory));

/** A client, and what it has received. */
class Listener {
  readonly client: BusClient;
  readonly signals: BusSignal[] = [];
  closes = 0;

  constructor(path: string = busPath) {
    const onClose = (): void => {
      this.closes += 1;
    };
    this.client = new BusClient(
      { path, direct: false },
      { onSignal: (signal) => this.signals.push(signal), onClose },
    );
    onTestFinished(() => this.client.close());
  }

  ask(member: string, ...args: readonly string[]): Promise<readonly unknown[]> {
    return this.client.call({ ...busDriver, member, args }, waitMs);
  }

  async signal(member: string): Promise<BusSignal | undefined> {
    const find = (): BusSignal | undefined => this.signals.find((one) => one.member === member);
    await expect.poll(find).toBeDefined();
    return find();
  }
}

/** A server of this test in the place of a bus. */
async function serve(onConnection: (socket: Socket) => void): Promise<string> {
  const path = join(directory, 'other');
  const server = createServer((socket) => onConnection(socket.on('error', () => {}))).listen(path);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return path;
}

describe('a client of a real dbus-daemon', () => {
  let daemon: ChildProcess;

  beforeEach(async () => {
    const policy = '<allow user="*"/><allow send_destination="*"/><allow receive_sender="*"/>';
    const config = `<busconfig><listen>unix:path=${busPath}</listen><auth>EXTERNAL</auth><policy context="default">${policy}</policy></busconfig>`;
    writeFileSync(join(directory, 'bus.conf'), config);
    const argv = [`--config-file=${join(directory, 'bus.conf')}`, '--nofork', '--print-address'];
    daemon = spawn('dbus-daemon', argv, { stdio: ['ignore', 'pipe', 'ignore'] });
    await once(daemon, 'spawn');
    await once(defined(daemon.stdout ?? undefined, 'output'), 'data');
  });
  afterEach(() => void daemon.kill('SIGKILL'));

  /** Sends a signal by systemd's implementation of D-Bus. */
  async function emit(
    member: string,
    values: readonly string[],
    ...flags: readonly string[]
  ): Promise<void> {
    const argv = [
      `--address=unix:path=${busPath}`,
      ...flags,
      'emit',
      '--',
      '/a/b',
      'org.example.Test',
    ];
    await promisify(execFile)('busctl', [...argv, member, ...values]);
  }

  async function subscribed(path?: string): Promise<Listener> {
    const listener = new Listener(path);
    await listener.ask('AddMatch', "type='signal',interface='org.example.Test'");
    return listener;
  }

  it('gets the answer to each of many calls, whatever the padding of their arguments', async () => {
    const listener = new Listener();
    const names = Array.from({ length: 16 }, (_, at) => `org.example.${'n'.repeat(at + 1)}`);
    const failures = await Promise.all(
      names.map((name) => listener.ask('GetNameOwner', name).catch((error) => error)),
    );
    for (const [at, name] of names.entries()) {
      expect(failures[at]).toBeInstanceOf(BusError);
      expect(failures[at]).toMatchObject({
        errorName: 'org.freedesktop.DBus.Error.NameHasNoOwner',
        message: expect.stringContaining(`'${name}'`),
      });
    }
    const get = { ...busDriver, interface: 'org.freedesktop.DBus.Properties', member: 'Get' };
    const args = [busDriver.interface, 'Features'];
    expect(await listener.client.call({ ...get, args }, waitMs)).toEqual([expect.any(Array)]);
  });

  it('reads every type that systemd can send', async () => {
    const listener = await subscribed();
    const numbers = [
      '255',
      'true',
      '-2',
      '65535',
      '-3',
      '4294967295',
      '-4',
      '18446744073709551615',
      '1.5',
    ];
    await emit('Basic', ['ybnqiuxtdsog', ...numbers, 'größe', '/x/y', 'a{sv}']);
    expect(await listener.signal('Basic')).toEqual({
      path: '/a/b',
      member: 'Basic',
      body: [
        255,
        true,
        -2,
        65535,
        -3,
        4294967295,
        -4n,
        2n ** 64n - 1n,
        1.5,
        'größe',
        '/x/y',
        'a{sv}',
      ],
    });
    const properties = [
      ['Job', '(uo)', '7', '/job/7'],
      ['InvocationID', 'ay', '3', '1', '2', '255'],
      ['Empty', 'a(st)', '0'],
      ['Times', 'at', '0'],
      ['ExecStart', 'a(sasbt)', '1', '/bin/x', '2', 'x', '', 'false', '9'],
      ['Lists', 'aas', '2', '0', '1', 'one'],
      ['Inner', 'v', 'y', '4'],
    ];
    await emit('Containers', ['ya{sv}y', '1', `${properties.length}`, ...properties.flat(), '2']);
    expect((await listener.signal('Containers'))?.body).toEqual([
      1,
      {
        Job: [7, '/job/7'],
        InvocationID: Buffer.of(1, 2, 255),
        Empty: [],
        Times: [],
        ExecStart: [['/bin/x', ['x', ''], false, 9n]],
        Lists: [[], ['one']],
        Inner: 4,
      },
      2,
    ]);
  });

  it('reads a message that is larger than one read of the socket', async () => {
    const listener = await subscribed();
    const texts = ['a', 'b', 'c'].map((letter) => letter.repeat(100_000));
    await emit('Large', ['sss', ...texts]);
    expect((await listener.signal('Large'))?.body).toEqual(texts);
  });

  it('reads messages that arrive byte by byte', async () => {
    const path = await serve(async (socket) => {
      const bus = socket.pipe(createConnection(busPath));
      onTestFinished(() => void bus.destroy());
      try {
        for await (const chunk of bus) {
          for (const byte of chunk) await nextTurn(socket.write(Buffer.of(byte)));
        }
      } catch {
        // The test has ended.
      }
    });
    const listener = await subscribed(path);
    await emit('Slow', ['su', 'text', '5']);
    expect((await listener.signal('Slow'))?.body).toEqual(['text', 5]);
  });

  it('ignores a signal that another program addresses to it', async () => {
    const listener = await subscribed();
    const [names] = await listener.ask('ListNames');
    const own = (names as readonly string[]).find((name) => name.startsWith(':'));
    const argv = [`--bus=unix:path=${busPath}`, '--type=signal', `--dest=${own}`];
    await promisify(execFile)('dbus-send', [...argv, '/a/b', 'org.example.Test.JobRemoved']);
    await emit('Later', []);
    await listener.signal('Later');
    expect(listener.signals.map(({ member }) => member)).toEqual(['Later']);
  });

  it('refuses an argument with NUL, and keeps its connection', async () => {
    const listener = new Listener();
    await expect(listener.ask('NameHasOwner', 'a\0b')).rejects.toThrow('contains a NUL character');
    expect(await listener.ask('NameHasOwner', busDriver.destination)).toEqual([true]);
  });

  it('ends a call at its timeout or when it is cancelled, and ignores a late answer', async () => {
    const listener = await subscribed();
    const call = { ...busDriver, member: 'GetId' };
    const cancel = new AbortController();
    const cancelled = listener.client.call(call, waitMs, cancel.signal);
    cancel.abort();
    await expect(cancelled).rejects.toThrow('cancelled');
    // The client calls itself, and it answers no calls.
    const [names] = await listener.ask('ListNames');
    const destination = (names as readonly string[]).find((name) => name.startsWith(':')) ?? '';
    await expect(listener.client.call({ ...call, destination }, 20)).rejects.toThrow(
      'no answer to GetId within 20 ms',
    );
    expect(await listener.ask('NameHasOwner', destination)).toEqual([true]);
  });

  it('fails its calls and reports once when the bus ends', async () => {
    const listener = await subscribed();
    daemon.kill('SIGKILL');
    await expect.poll(() => listener.closes).toBe(1);
    await expect(listener.ask('GetId')).rejects.not.toBeInstanceOf(BusError);
    listener.client.close();
    expect(listener.closes).toBe(1);
  });
});

describe('a client of something else', () => {
  it('fails where no program listens', async () => {
    await expect(new Listener().ask('GetId')).rejects.toThrow('ENOENT');
  });

  it.each([
    ['REJECTED EXTERNAL\r\n', 'refuses the authentication of this user'],
    ['x'.repeat(2000), 'a line is too long'],
    ['OK 1234\r\nHTTP/1.1 400 Bad Request', 'this is not version 1 of D-Bus'],
    [`OK 1234\r\nl\x02\x00\x01${'\x7f'.repeat(12)}`, 'a message is too long'],
  ])('names what is wrong with answer %#', async (answer, reason) => {
    const path = await serve((socket) => socket.resume().write(answer));
    await expect(new Listener(path).ask('GetId')).rejects.toThrow(reason);
  });
});
