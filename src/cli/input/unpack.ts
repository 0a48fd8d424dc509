import { gunzipSync, zstdDecompressSync } from 'node:zlib';
import { outputOf, ProgramError } from '../../base/program-end.ts';
import { runProgram } from '../../runtime/for-commands/run-program.ts';
import { programHint } from '../program-hint.ts';
import { UserError } from '../user-error.ts';
import { tooLarge } from './config-input.ts';

/** Larger than any configuration with its status; a file that grows beyond it is none. */
export const SIZE_MAX = 100_000_000;

interface Format {
  /** How such files begin, in latin1. */
  readonly start: string;
  readonly unpack: (bytes: Buffer) => Buffer | Promise<Buffer>;
}

const formats: readonly Format[] = [
  { start: '\x1f\x8b', unpack: (bytes) => gunzipSync(bytes, { maxOutputLength: SIZE_MAX }) },
  {
    start: '\x28\xb5\x2f\xfd',
    unpack: (bytes) => zstdDecompressSync(bytes, { maxOutputLength: SIZE_MAX }),
  },
  // Pacemaker keeps the input of its decisions as pe-input-N.bz2. Node.js supports neither of these formats.
  { start: 'BZh', unpack: (bytes) => byProgram('bzip2', bytes) },
  { start: '\xfd7zXZ\0', unpack: (bytes) => byProgram('xz', bytes) },
];

/** The content of a file that may be packed with gzip, bzip2, xz or zstd. */
export async function unpacked(bytes: Buffer, name: string): Promise<Buffer> {
  const start = bytes.toString('latin1', 0, 8);
  const format = formats.find((item) => start.startsWith(item.start));
  if (format === undefined) return bytes;
  try {
    return await format.unpack(bytes);
  } catch (cause) {
    if (cause instanceof ProgramError && cause.end.kind === 'missing') {
      throw new UserError(
        'no-input',
        `cannot unpack ${name}: ${cause.message}`,
        programHint(cause),
      );
    }
    if (isTooLarge(cause)) throw tooLarge(`the content of ${name}`, SIZE_MAX);
    throw new UserError('invalid-config', `${name} is compressed, and damaged`, undefined, cause);
  }
}

async function byProgram(program: string, input: Buffer): Promise<Buffer> {
  const options = { input, outputMax: SIZE_MAX, encoding: 'latin1' } as const;
  return Buffer.from(outputOf(await runProgram([program, '-dc'], options)), 'latin1');
}

function isTooLarge(cause: unknown): boolean {
  if (cause instanceof ProgramError) return cause.end.kind === 'output-limit';
  return Object(cause).code === 'ERR_BUFFER_TOO_LARGE';
}
