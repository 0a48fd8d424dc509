import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { UserError } from '../../../cli/user-error.ts';
import { VALUE_MAX_BYTES } from '../model.ts';

/** Asks twice at a terminal; otherwise reads the standard input. */
export async function readValue(name: string): Promise<Buffer> {
  return process.stdin.isTTY ? Buffer.from(await typedTwice(name)) : await piped();
}

async function typedTwice(name: string): Promise<string> {
  const output = new Writable({ write: (_text, _encoding, done) => done() });
  const lines = createInterface({ input: process.stdin, output, terminal: true, historySize: 0 });
  const typed = lines[Symbol.asyncIterator]();
  const ask = async (question: string): Promise<string> => {
    process.stderr.write(question);
    const { value, done } = await typed.next();
    process.stderr.write('\n');
    if (done) throw new UserError('unsafe', 'nothing was changed');
    return value;
  };
  try {
    const value = await ask(`Value of ${name}: `);
    if (value === (await ask('Again: '))) return value;
    throw new UserError('bad-request', 'the two values differ: nothing was changed');
  } finally {
    lines.close();
  }
}

/** It ends as soon as it has more than a secret may have. */
async function piped(): Promise<Buffer> {
  let bytes = Buffer.alloc(0);
  for await (const piece of process.stdin) {
    bytes = Buffer.concat([bytes, piece]);
    if (bytes.length > VALUE_MAX_BYTES) break;
  }
  return bytes;
}
