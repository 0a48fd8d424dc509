import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { UserError } from '../../../cli/user-error.ts';
import { VALUE_MAX_BYTES } from '../model.ts';

/** Asks twice at a terminal; otherwise reads the standard input. Line breaks at the end are not part of the value. */
export async function readValue(name: string): Promise<string> {
  const value = process.stdin.isTTY ? await typedTwice(name) : await piped(name);
  if (value === '') {
    throw new UserError('bad-request', 'the value is empty', `holdfast secret set ${name} < FILE`);
  }
  return value;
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

async function piped(name: string): Promise<string> {
  let bytes = Buffer.alloc(0);
  for await (const piece of process.stdin) {
    bytes = Buffer.concat([bytes, piece]);
    if (bytes.length <= VALUE_MAX_BYTES) continue;
    throw new UserError('bad-request', `a secret has at most ${VALUE_MAX_BYTES >> 10} KiB`);
  }
  // The decoder drops the byte order mark of Windows.
  const text = new TextDecoder().decode(bytes);
  if (/[\0\ufffd]/.test(text)) {
    const hint = `save it as UTF-8; for other data: base64 FILE | holdfast secret set ${name}`;
    throw new UserError('bad-request', 'the value is not text in UTF-8', hint);
  }
  return text.replace(/(?:\r?\n)+$/, '');
}
