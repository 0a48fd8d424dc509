import type { Socket } from 'node:net';
import { ClientFrames } from './client-frames.ts';
import { isWord, wordBytes } from './four-letter-words.ts';

/** A client that does not read its answers is not read either … */
const unreadHigh = 1 << 20;
/** … and is closed if events alone bring so much. */
const unreadMax = 64 << 20;
/** Within this time a connection must ask for something. */
const firstRequestMs = 10_000;
/** A request for a session has about 50 bytes. */
const firstRequestBytes = 1024;

export interface ClientCallbacks {
  /** The first request; until then nothing is known of the connection but its address. */
  readonly onBegin: () => void;
  readonly onFrame: (frame: Buffer) => void;
  /** How many bytes of the next request are kept now. It is called from the first request on. */
  readonly onUnfinished: (bytes: number) => void;
  /** A four-letter word in place of the first frame. The answer is all that is sent. */
  readonly onWord: (word: string) => void;
  /** A request that is larger than allowed: its beginning and its length. */
  readonly onOversized: (head: Buffer, bytes: number) => void;
  /** These are no frames: the connection is closed. */
  readonly onForeign: () => void;
  readonly onTooSlow: () => void;
  readonly onClosed: () => void;
}

/** The connection of one client: frames in, buffers out. */
export class ClientSocket {
  readonly #socket: Socket;
  readonly #callbacks: ClientCallbacks;
  readonly #frames: ClientFrames;
  readonly #bytesMax: () => number;
  readonly #patience: NodeJS.Timeout;
  /** What came before the first four bytes were complete. */
  #beginning: Buffer | undefined = Buffer.alloc(0);
  #isFirst = true;
  #isIntakeOpen = true;
  #isUnread = false;

  constructor(socket: Socket, bytesMax: () => number, callbacks: ClientCallbacks) {
    this.#socket = socket;
    this.#callbacks = callbacks;
    this.#bytesMax = bytesMax;
    this.#frames = new ClientFrames({
      onFrame: (frame) => {
        if (this.#isFirst) this.#begin();
        callbacks.onFrame(frame);
      },
      onOversized: (head, bytes) => {
        if (this.#isFirst) this.#refuse();
        else callbacks.onOversized(head, bytes);
      },
    });
    this.#patience = setTimeout(() => socket.destroy(), firstRequestMs);
    socket.setNoDelay(true);
    socket.on('data', (chunk) => this.#take(chunk as Buffer));
    socket.on('drain', () => {
      this.#isUnread = false;
      this.#setReading();
    });
    // A reset of a client is an ordinary end.
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      clearTimeout(this.#patience);
      callbacks.onClosed();
    });
  }

  send(bytes: Buffer): void {
    const socket = this.#socket;
    if (socket.write(bytes) || socket.writableLength < unreadHigh) return;
    this.#isUnread = true;
    this.#setReading();
    if (socket.writableLength < unreadMax) return;
    this.#callbacks.onTooSlow();
    socket.destroy();
  }

  /** Closes the connection after all that was sent. */
  end(last: string = ''): void {
    clearTimeout(this.#patience);
    this.#socket.end(last);
    // The other end may never close its half.
    const patience = setTimeout(() => this.#socket.destroy(), 1000);
    this.#socket.once('close', () => clearTimeout(patience));
  }

  setIntake(isOpen: boolean): void {
    this.#isIntakeOpen = isOpen;
    this.#setReading();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #setReading(): void {
    if (this.#isIntakeOpen && !this.#isUnread) this.#socket.resume();
    else this.#socket.pause();
  }

  #begin(): void {
    this.#isFirst = false;
    clearTimeout(this.#patience);
    this.#callbacks.onBegin();
  }

  #take(chunk: Buffer): void {
    const data = this.#beginning === undefined ? chunk : this.#afterWord(chunk);
    if (data === undefined || this.#socket.destroyed) return;
    const isTooLong = this.#isFirst && this.#frames.bytes + data.length > firstRequestBytes;
    if (!this.#frames.push(data, this.#bytesMax()) || (isTooLong && this.#isFirst)) this.#refuse();
    else if (!this.#isFirst) this.#callbacks.onUnfinished(this.#frames.bytes);
  }

  #refuse(): void {
    this.#callbacks.onForeign();
    this.#socket.destroy();
  }

  /** Looks for a word at the beginning; returns the bytes of frames. */
  #afterWord(chunk: Buffer): Buffer | undefined {
    const data = Buffer.concat([this.#beginning ?? chunk.subarray(0, 0), chunk]);
    this.#beginning = data;
    if (data.length < wordBytes) return undefined;
    const word = data.toString('latin1', 0, wordBytes);
    if (isWord(word)) {
      this.#socket.removeAllListeners('data').resume();
      this.#callbacks.onWord(word);
      return undefined;
    }
    this.#beginning = undefined;
    return data;
  }
}
