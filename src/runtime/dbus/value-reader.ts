/** The D-Bus specification allows no deeper containers, variants included. */
const depthMax = 64;

/** Bytes that violate the D-Bus specification. The connection must end. */
export class MalformedMessage extends Error {
  override readonly name = 'MalformedMessage';
}

interface FixedType {
  readonly bytes: number;
  readonly read: (view: DataView, at: number, isLittleEndian: boolean) => unknown;
}

const fixedTypes: Readonly<Record<string, FixedType>> = {
  y: { bytes: 1, read: (view, at) => view.getUint8(at) },
  b: { bytes: 4, read: (view, at, order) => view.getUint32(at, order) !== 0 },
  n: { bytes: 2, read: (view, at, order) => view.getInt16(at, order) },
  q: { bytes: 2, read: (view, at, order) => view.getUint16(at, order) },
  i: { bytes: 4, read: (view, at, order) => view.getInt32(at, order) },
  u: { bytes: 4, read: (view, at, order) => view.getUint32(at, order) },
  h: { bytes: 4, read: (view, at, order) => view.getUint32(at, order) },
  x: { bytes: 8, read: (view, at, order) => view.getBigInt64(at, order) },
  t: { bytes: 8, read: (view, at, order) => view.getBigUint64(at, order) },
  d: { bytes: 8, read: (view, at, order) => view.getFloat64(at, order) },
};

/**
 * Reads values as the D-Bus specification marshals them ("Marshaling (Wire Format)"). A structure becomes an array, a
 * dictionary an object, an array of bytes a `Buffer`, a variant its content, and an integer of 64 bits a `bigint`.
 */
export class ValueReader {
  readonly #bytes: Buffer;
  readonly #view: DataView;
  readonly #isLittleEndian: boolean;
  #at = 0;

  /** `bytes` begin at a multiple of 8 in their message, because alignment counts from its start. */
  constructor(bytes: Buffer, isLittleEndian: boolean) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#isLittleEndian = isLittleEndian;
  }

  /** Returns one value for each complete type of the signature. Throws `MalformedMessage`. */
  values(signature: string, depth = 0): readonly unknown[] {
    if (depth > depthMax) throw new MalformedMessage('containers are nested too deeply');
    const values: unknown[] = [];
    for (let start = 0; start < signature.length; ) {
      const end = endOfType(signature, start);
      values.push(this.#value(signature.slice(start, end), depth));
      start = end;
    }
    return values;
  }

  #value(type: string, depth: number): unknown {
    const code = type.charAt(0);
    const fixed = fixedTypes[code];
    if (fixed !== undefined) {
      this.#align(fixed.bytes);
      return fixed.read(this.#view, this.#take(fixed.bytes), this.#isLittleEndian);
    }
    switch (code) {
      case 's':
      case 'o':
        return this.#text('u');
      case 'g':
        return this.#text('y');
      case 'v':
        return this.values(this.#text('y'), depth + 1)[0];
      case 'a':
        return this.#array(type.slice(1), depth + 1);
      case '(':
      case '{':
        // An array of empty structures would never end.
        if (type.length === 2) throw new MalformedMessage('a structure is empty');
        this.#align(8);
        return this.values(type.slice(1, -1), depth + 1);
      default:
        throw new MalformedMessage(`the type '${code}' is unknown`);
    }
  }

  #text(lengthType: 'u' | 'y'): string {
    const length = Number(this.#value(lengthType, 0));
    const start = this.#take(length + 1);
    return this.#bytes.toString('utf8', start, start + length);
  }

  #array(element: string, depth: number): unknown {
    const length = Number(this.#value('u', 0));
    const code = element.charAt(0);
    if (code === 'y') return this.#bytes.subarray(this.#take(length), this.#at);
    // This padding is not part of the length, and an empty array has it too.
    if (code === '(' || code === '{' || fixedTypes[code]?.bytes === 8) this.#align(8);
    const end = this.#at + length;
    const items: unknown[] = [];
    while (this.#at < end) items.push(this.#value(element, depth));
    if (this.#at !== end) throw new MalformedMessage('an array is longer than it says');
    return code === '{' ? Object.fromEntries(items as readonly [PropertyKey, unknown][]) : items;
  }

  #align(boundary: number): void {
    this.#take(aligned(this.#at, boundary) - this.#at);
  }

  /** Returns the position of the next bytes, and moves behind them. */
  #take(count: number): number {
    const start = this.#at;
    if (start + count > this.#bytes.length) throw new MalformedMessage('a value is cut off');
    this.#at += count;
    return start;
  }
}

/** The first multiple of `boundary` that is not before `position`. */
export function aligned(position: number, boundary: number): number {
  return Math.ceil(position / boundary) * boundary;
}

/** The index behind the complete type that begins at `start`. */
function endOfType(signature: string, start: number): number {
  let open = 0;
  for (let at = start; at < signature.length; at += 1) {
    const code = signature.charAt(at);
    if (code === '(' || code === '{') open += 1;
    if (code === ')' || code === '}') open -= 1;
    if (open <= 0 && code !== 'a') return at + 1;
  }
  throw new MalformedMessage(`the signature '${signature}' is incomplete`);
}
