import { getSystemErrorMessage } from 'node:util';
import { addressBytes, announcementFrames, type Sender } from './announcement-frames.ts';
import type { FrameHelper } from './frame-helper.ts';

/** The state of the device may be unknown at first, and the helper may end in the next try. */
const triesMax = 3;
const unknownState = '?';

/**
 * Announces addresses through the helper. The frames are built for the last known state of their device, and the helper sends them
 * only if that still holds. So the usual announcement is one write, and none has a former MAC address or router flag.
 */
export class FrameAnnouncer {
  readonly #helper: FrameHelper;
  /** The last answer of the helper about each device. */
  readonly #states = new Map<string, string>();

  constructor(helper: FrameHelper) {
    this.#helper = helper;
  }

  /** Reads the state of a device before its first announcement. */
  prepare(device: string): void {
    if (!this.#states.has(device)) void this.#ask(device, unknownState, []);
  }

  /**
   * Returns the cause for each address that could not be announced. Undefined: the helper cannot do it, because the host has no Perl or the
   * device is no Ethernet.
   */
  async announce(
    device: string,
    addresses: readonly string[],
  ): Promise<ReadonlyMap<string, string> | undefined> {
    for (let tries = 0; tries < triesMax; tries += 1) {
      const expected = this.#states.get(device) ?? unknownState;
      const frames = framesFor(addresses, senderIn(expected));
      const [state, ...errors] = await this.#ask(device, expected, frames);
      if (state === 'other') return undefined;
      if (state === 'silent') return new Map();
      if (state === 'absent') return new Map(addresses.map((it) => [it, `${device} is missing`]));
      if (state !== expected) continue;
      return new Map(
        frames.flatMap(({ address }, at) => {
          const error = Number(errors[at]);
          return error > 0 ? [[address, `${device}: ${getSystemErrorMessage(-error)}`]] : [];
        }),
      );
    }
    return undefined;
  }

  async #ask(
    device: string,
    expected: string,
    frames: readonly Frame[],
  ): Promise<readonly string[]> {
    const items = frames.map(
      ({ address, bytes }) => `${addressBytes(address).toString('hex')}:${bytes.toString('hex')}`,
    );
    const answer = await this.#helper.ask([device, expected, ...items].join(' '));
    const words = answer?.split(' ') ?? [];
    const [state] = words;
    // A macvlan that is made again usually has its former state.
    if (state !== undefined && state !== 'absent') this.#states.set(device, state);
    return words;
  }
}

interface Frame {
  readonly address: string;
  readonly bytes: Buffer;
}

function framesFor(addresses: readonly string[], sender: Sender | undefined): readonly Frame[] {
  if (sender === undefined) return [];
  return addresses.flatMap((address) =>
    announcementFrames(address, sender).map((bytes) => ({ address, bytes })),
  );
}

function senderIn(state: string): Sender | undefined {
  const [, mac, forwarding] = state.split(',');
  if (mac === undefined) return undefined;
  return { mac: Buffer.from(mac, 'hex'), isRouter: forwarding === '1' };
}
