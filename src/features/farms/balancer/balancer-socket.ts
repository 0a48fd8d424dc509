import { connect } from 'node:net';

const ANSWER_MS = 5000;
/** HAProxy needs about 600 characters for each back end. */
const ANSWER_MAX_CHARS = 4_000_000;

/**
 * Sends commands to a socket of HAProxy in one line. Undefined: it does not run, or has not answered completely. With `only`
 * the answer has the lines with one of these texts, and of too many only the first ones.
 */
export function askBalancer(
  path: string,
  commands: readonly string[],
  only?: readonly string[],
): Promise<string | undefined> {
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const socket = connect({ path, allowHalfOpen: true, signal: AbortSignal.timeout(ANSWER_MS) });
  let text = '';
  let rest = '';
  socket.setEncoding('utf8');
  socket.on('data', (piece: string) => {
    if (only === undefined) text += piece;
    else {
      const lines = (rest + piece).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) if (only.some((part) => line.includes(part))) text += `${line}\n`;
    }
    if (text.length <= ANSWER_MAX_CHARS) return;
    resolve(only === undefined ? undefined : text);
    socket.destroy();
  });
  socket.on('end', () => {
    resolve(text);
    socket.destroy();
  });
  socket.on('error', () => resolve(undefined));
  socket.on('close', () => resolve(undefined));
  // The main process answers only once nothing more can come.
  socket.end(`${commands.join(';')}\n`);
  return promise;
}
