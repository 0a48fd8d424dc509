import { createCipheriv, createDecipheriv, createHmac, randomBytes } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';

const SALT_BYTES = 16;
const TAG_BYTES = 16;
/** Each box has a key of its own, so one nonce serves all. */
const NONCE = Buffer.alloc(12);
/** A longer text is compressed: with a third more for base64, the largest entries would not fit into a message. */
const PLAIN_BYTES_MAX = 64 * 1024;

/** What a node needs to exchange the log with a shared witness. */
export interface LogBoxes extends Pick<LogCipher, 'seal' | 'digest'> {
  /** `index`: that of the entry or snapshot. Undefined if no node has sealed this box for that place. */
  open(box: unknown, place: string, index: number): string | undefined;
  /** Whether a box could not be opened recently because its key has not arrived. */
  lacksKey?(): boolean;
}

/** Encrypts and authenticates the parts of the log that a shared witness keeps for the nodes, with AES-256-GCM. */
export class LogCipher {
  readonly #key: Buffer;

  constructor(key: Buffer) {
    this.#key = key;
  }

  /** Returns a box, in base64. `place` says where it belongs: it opens only with the same one. */
  seal(text: string, place: string): string {
    const plain = Buffer.from(text);
    const isLong = plain.length > PLAIN_BYTES_MAX;
    const salt = randomBytes(SALT_BYTES);
    const cipher = createCipheriv('aes-256-gcm', this.#derive('box', salt), NONCE);
    cipher.setAAD(Buffer.from(place));
    const form = cipher.update(Buffer.of(Number(isLong)));
    const body = cipher.update(isLong ? deflateRawSync(plain, { level: 1 }) : plain);
    return Buffer.concat([salt, form, body, cipher.final(), cipher.getAuthTag()]).toString(
      'base64',
    );
  }

  /** Undefined if no node has sealed this box for that place. */
  open(box: unknown, place: string): string | undefined {
    const bytes = Buffer.from(typeof box === 'string' ? box : '', 'base64');
    if (bytes.length <= SALT_BYTES + TAG_BYTES) return undefined;
    const key = this.#derive('box', bytes.subarray(0, SALT_BYTES));
    const decipher = createDecipheriv('aes-256-gcm', key, NONCE, { authTagLength: TAG_BYTES });
    decipher.setAAD(Buffer.from(place)).setAuthTag(bytes.subarray(-TAG_BYTES));
    const plain = decipher.update(bytes.subarray(SALT_BYTES, -TAG_BYTES));
    try {
      decipher.final();
    } catch {
      return undefined;
    }
    const body = plain.subarray(1);
    return (plain[0] === 1 ? inflateRawSync(body) : body).toString();
  }

  /** Equal for equal texts. Without the key it does not help to guess a password in the text. */
  digest(text: string): string {
    return this.#derive('digest', text).toString('base64');
  }

  #derive(purpose: 'box' | 'digest', input: Buffer | string): Buffer {
    return createHmac('sha256', this.#key).update(`${purpose} `).update(input).digest();
  }
}
