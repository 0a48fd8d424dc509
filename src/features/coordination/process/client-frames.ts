const lengthBytes = 4;
/** What is kept of a request that is too large: its header, and the path in most cases. */
const headMax = 256;
/** More than this is no request of a client, whatever the limit is. */
const plausibleMax = 256 << 20;

export interface FrameCallbacks {
  readonly onFrame: (frame: Buffer) => void;
  /** A frame that is larger than allowed: its beginning and its length. The rest is skipped. */
  readonly onOversized: (head: Buffer, bytes: number) => void;
}

/** Cuts the bytes of a client into frames: length 4 (big-endian) | body. */
export class ClientFrames {
  readonly #callbacks: FrameCallbacks;
  /** The beginning of a frame, in pieces, so that a large one is copied once only. */
  #pieces: Buffer[] = [];
  #bytes = 0;
  /** How many bytes must be there before it is worth to look again. */
  #wanted = lengthBytes;
  /** The rest of a frame that is too large: these come, and are not kept. */
  #skipped = 0;

  constructor(callbacks: FrameCallbacks) {
    this.#callbacks = callbacks;
  }

  /** The size of the beginning of a frame that is kept. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Takes what arrived and calls back for each whole frame; false if a length shows that these are no frames. */
  push(chunk: Buffer, bytesMax: number): boolean {
    const data = this.#joined(this.#withoutSkipped(chunk));
    if (data === undefined) return true;
    let at = 0;
    this.#wanted = lengthBytes;
    while (data.length - at >= lengthBytes) {
      const length = data.readInt32BE(at);
      if (length < 0 || length > Math.max(plausibleMax, bytesMax)) return false;
      const end = at + lengthBytes + length;
      if (length > bytesMax) {
        if (!this.#skip(data, at, length)) break;
      } else if (end > data.length) {
        this.#wanted = lengthBytes + length;
        break;
      } else {
        this.#callbacks.onFrame(data.subarray(at + lengthBytes, end));
      }
      at = Math.min(end, data.length);
    }
    this.#bytes = data.length - at;
    if (this.#bytes > 0) this.#pieces.push(data.subarray(at));
    return true;
  }

  /** Reports a frame that is too large once its head is there, and ignores the rest of it. */
  #skip(data: Buffer, at: number, length: number): boolean {
    const start = at + lengthBytes;
    if (data.length - start < headMax) {
      this.#wanted = lengthBytes + headMax;
      return false;
    }
    this.#skipped = Math.max(0, start + length - data.length);
    this.#callbacks.onOversized(data.subarray(start, start + headMax), length);
    return true;
  }

  #withoutSkipped(chunk: Buffer): Buffer {
    if (this.#skipped === 0) return chunk;
    const skipped = Math.min(this.#skipped, chunk.length);
    this.#skipped -= skipped;
    return chunk.subarray(skipped);
  }

  #joined(chunk: Buffer): Buffer | undefined {
    if (this.#bytes === 0 && chunk.length >= lengthBytes) return chunk;
    this.#pieces.push(chunk);
    this.#bytes += chunk.length;
    if (this.#bytes < this.#wanted) return undefined;
    const data = Buffer.concat(this.#pieces, this.#bytes);
    this.#pieces = [];
    this.#bytes = 0;
    return data;
  }
}
