import { existsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import {
  BusClient,
  BusError,
  type BusSignal,
  type BusSocket,
  busDriver,
} from '../dbus/bus-client.ts';
import type { MethodCall } from '../dbus/bus-message.ts';
import { CallWindow } from './call-window.ts';
import { atEndOf, leftMs, noteAnswer, type Patience, patienceOf } from './patience.ts';

export const systemdService = 'org.freedesktop.systemd1';
export const managerPath = '/org/freedesktop/systemd1';
export const managerInterface = 'org.freedesktop.systemd1.Manager';
export const propertiesInterface = 'org.freedesktop.DBus.Properties';

/** systemd has not answered in time. This shows nothing about its units. */
export class NoAnswer extends Error {
  constructor(cause: unknown) {
    super(cause instanceof Error ? cause.message : String(cause), { cause });
  }
}

export interface ConnectionEvents {
  readonly onSignal: (signal: BusSignal) => void;
  /** systemd is there, for the first time or again: signals may have been missed. */
  readonly onConnected: () => void;
}

export const systemBus: BusSocket = { path: '/run/dbus/system_bus_socket', direct: false };

/**
 * The ways to systemd. The second is for root only, and works while the bus is down: early at boot, late at shutdown, in
 * its restart.
 */
const systemdSockets: readonly BusSocket[] = [
  systemBus,
  { path: '/run/systemd/private', direct: true },
];

const connectMs = 5_000;
/** The time for which libdbus waits for an answer by default. */
const ruleMs = 25_000;
const retryMs = 50;
/** A bus on which systemd is missing for longer than a re-execution takes is left for the direct way. */
const absentMaxMs = 3_000;
const pingMs = 30;

/**
 * The connection to systemd over D-Bus: one, made when it is first needed, and again when it ends. Each call is repeated
 * until systemd answers: a `daemon-reexec`, a restart of the bus and a busy machine leave calls without an answer.
 */
export class SystemdConnection {
  readonly #events: ConnectionEvents;
  readonly #rules: readonly string[];
  readonly #window = new CallWindow();
  #bus: Promise<BusClient> | undefined;
  /** Since when no call has been answered on this connection. */
  #silentSince: number | undefined;
  #isReopening = false;
  #isClosed = false;

  /** @param rules for the signals that are wanted (D-Bus specification, "Match Rules") */
  constructor(events: ConnectionEvents, rules: readonly string[]) {
    this.#events = events;
    this.#rules = [ownerRule, ...rules];
  }

  /** Returns the first value of the reply. Throws what systemd answered, or `NoAnswer`; where the signal aborts, anything. */
  async invoke(call: MethodCall, patience: Patience): Promise<unknown> {
    const turn = this.#window.enter(patience.urgency ?? 'operation');
    try {
      await withPatience(turn.begun, patience);
      const answer = await this.#askUntilAnswered(call, patience);
      noteAnswer(this.#window.hasQueue);
      return answer;
    } finally {
      turn.end();
    }
  }

  async #askUntilAnswered(call: MethodCall, patience: Patience): Promise<unknown> {
    for (;;) {
      try {
        return await this.#ask(call, patience);
      } catch (error) {
        if (isAnswer(error) || patience.signal?.aborted === true) throw error;
        if (this.#isClosed || leftMs(patience) <= retryMs) {
          throw new NoAnswer(error);
        }
      }
      await pause(retryMs);
    }
  }

  close(): void {
    this.#isClosed = true;
    void this.#bus?.then((bus) => bus.close()).catch(() => undefined);
  }

  async #ask(call: MethodCall, patience: Patience): Promise<unknown> {
    const bus = await within(patience, this.#connect());
    try {
      const addressed = { destination: systemdService, ...call };
      const [answer] = await bus.call(addressed, leftMs(patience), patience.signal);
      this.#silentSince = undefined;
      return answer;
    } catch (error) {
      if (isAnswer(error)) this.#silentSince = undefined;
      else this.#leaveIfAbsent(bus);
      throw error;
    }
  }

  #leaveIfAbsent(bus: BusClient): void {
    this.#silentSince ??= performance.now();
    if (performance.now() - this.#silentSince > absentMaxMs) bus.close();
  }

  #connect(): Promise<BusClient> {
    this.#bus ??= this.#open();
    return this.#bus;
  }

  async #open(): Promise<BusClient> {
    let first: unknown;
    for (const socket of systemdSockets) {
      try {
        return await this.#openSocket(socket);
      } catch (error) {
        first ??= error;
      }
    }
    this.#bus = undefined;
    throw first;
  }

  async #openSocket({ path, direct }: BusSocket): Promise<BusClient> {
    if (!existsSync(path)) throw new Error(`there is no D-Bus socket ${path}`);
    let isOpen = false;
    const bus: BusClient = new BusClient(
      { path, direct },
      {
        onSignal: (signal) => this.#read(signal, bus),
        onClose: () => {
          if (isOpen) this.#lost();
        },
      },
    );
    try {
      await within(patienceOf(connectMs), this.#subscribe(bus, direct));
    } catch (error) {
      bus.close();
      throw error;
    }
    isOpen = true;
    this.#silentSince = undefined;
    this.#events.onConnected();
    return bus;
  }

  async #subscribe(bus: BusClient, direct: boolean): Promise<void> {
    if (direct) await firstAnswer(bus);
    else await Promise.all(this.#rules.map((rule) => busCall(bus, 'AddMatch', rule)));
    await subscribe(bus);
  }

  #lost(): void {
    this.#bus = undefined;
    this.#reopen();
  }

  /** Signals are wanted as long as this lives. */
  #reopen(): void {
    if (this.#isReopening || this.#isClosed) return;
    this.#isReopening = true;
    setTimeout(() => {
      this.#isReopening = false;
      if (!this.#isClosed) this.#connect().catch(() => this.#reopen());
    }, retryMs).unref();
  }

  #read(signal: BusSignal, bus: BusClient): void {
    if (signal.member !== 'NameOwnerChanged' || signal.body[0] !== systemdService) {
      this.#events.onSignal(signal);
    } else if (signal.body[2] !== '') {
      // Another process of systemd behind the same bus: it may not know who wants its signals.
      subscribe(bus).then(
        () => this.#events.onConnected(),
        () => bus.close(),
      );
    }
  }
}

/** Begin of a match rule. */
export function signalsOf(sender: string): string {
  return `type='signal',sender='${sender}'`;
}

const ownerRule = `${signalsOf('org.freedesktop.DBus')},member='NameOwnerChanged',arg0='${systemdService}'`;

/** Errors by which a bus or this side of it says that there was no answer (D-Bus specification, dbus-protocol.h). */
const silences: readonly string[] = [
  'NoReply',
  'Disconnected',
  'ServiceUnknown',
  'NameHasNoOwner',
  'NoServer',
  'Timeout',
  'TimedOut',
  'LimitsExceeded',
  // The bus tries to start a systemd that is just away, which cannot be done.
  'Spawn.',
].map((name) => `org.freedesktop.DBus.Error.${name}`);

/** Whether the error is an answer of systemd itself. */
function isAnswer(error: unknown): boolean {
  if (!(error instanceof BusError)) return false;
  const name = error.errorName;
  return !silences.some((silence) =>
    silence.endsWith('.') ? name.startsWith(silence) : name === silence,
  );
}

/** Asks for systemd's signals; a second time it says that it knows. */
async function subscribe(bus: BusClient): Promise<void> {
  const message = { destination: systemdService, path: managerPath, interface: managerInterface };
  try {
    await bus.call({ ...message, member: 'Subscribe' }, connectMs);
  } catch (error) {
    if (!isAnswer(error)) throw error;
  }
}

/**
 * Waits until a direct connection is answered. systemd does not look at a first message that
 * reaches it together with the end of the authentication, until another one comes: so it is asked
 * again until it answers.
 */
async function firstAnswer(bus: BusClient): Promise<void> {
  const ping = { path: '/', interface: 'org.freedesktop.DBus.Peer', member: 'Ping' };
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const ask = (): void => void bus.call(ping, connectMs).then(() => resolve(), reject);
  const timer = setInterval(ask, pingMs);
  try {
    await promise;
  } finally {
    clearInterval(timer);
  }
}

async function busCall(bus: BusClient, member: string, rule: string): Promise<void> {
  await bus.call({ ...busDriver, member, args: [rule] }, ruleMs);
}

/** Waits for work that others wait for as well: it goes on when this patience ends. Throws as `invoke` does. */
export async function withPatience<T>(work: Promise<T>, patience: Patience): Promise<T> {
  try {
    return await within(patience, work);
  } catch (error) {
    throw isAnswer(error) || error instanceof NoAnswer ? error : new NoAnswer(error);
  }
}

async function within<T>(patience: Patience, work: Promise<T>): Promise<T> {
  const { signal } = patience;
  const ms = leftMs(patience);
  const { promise, reject } = Promise.withResolvers<T>();
  const endWait = atEndOf(patience, () =>
    reject(new Error(`no answer from D-Bus within ${ms} ms`)),
  );
  const cancel = (): void => reject(new Error('cancelled'));
  signal?.addEventListener('abort', cancel);
  if (signal?.aborted) cancel();
  try {
    return await Promise.race([work, promise]);
  } finally {
    endWait();
    signal?.removeEventListener('abort', cancel);
  }
}
