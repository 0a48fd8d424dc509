import type { Socket } from 'node:net';
import type { Finding, HttpQuestion } from '../../model/health/question.ts';
import { addressText } from '../../model/network/address-port.ts';
import { type Attempt, failed } from './attempt.ts';
import { openConnection } from './connection.ts';
import { BODY_MAX, type HttpAnswer, readHttpAnswer } from './http-answer.ts';
import { secure } from './secure.ts';

/** For the filter of an access log. */
export const USER_AGENT = 'holdfast-health';

/** One request on a new connection, as a new client makes it. `node:http` would cost more memory and time. */
export function askHttp(question: HttpQuestion, run: Attempt): void {
  const { to, tls } = question;
  const request = requestOf(question);
  const exchange = (stream: Socket): void => {
    let received = '';
    const judge = (isClosed: boolean): void => {
      const answer = readHttpAnswer(received, isClosed);
      const finding = findingOf(question, answer, isClosed);
      if (finding === undefined) return;
      if (typeof answer !== 'object' || answer.isComplete) return void run.end(finding);
      // The rest is still read, because a server logs an error if its client leaves early.
      run.report(finding);
      stream.unref();
    };
    stream.on('data', (piece: Buffer) => {
      received += piece.toString('latin1');
      judge(false);
    });
    stream.on('end', () => judge(true));
    stream.write(request, 'latin1');
  };
  openConnection(to, { resets: question.isFrequent }, run, (socket) => {
    if (tls === undefined) exchange(socket);
    else secure(socket, 'host' in to ? to.host : 'localhost', tls, run, exchange);
  });
}

function requestOf({ to, tls, path, method = 'GET', headers = {}, login }: HttpQuestion): string {
  const endpoint = 'host' in to ? addressText({ address: to.host, port: to.port }) : 'localhost';
  const fields = new Map([
    ['host', endpoint.replace(tls === undefined ? /:80$/ : /:443$/, '')],
    ['user-agent', USER_AGENT],
    ['connection', 'close'],
  ]);
  if (login !== undefined)
    fields.set('authorization', `Basic ${loginBytes(login).toString('base64')}`);
  for (const [name, value] of Object.entries(headers)) fields.set(name.toLowerCase(), value);
  // A line break would let the author of a check send a request of another kind.
  const isSound = ([name, value]: readonly [string, string]): boolean =>
    /^[\w!#$%&'*+.^`|~-]+$/.test(name) && /^[\t -~\x80-\xff]*$/.test(value);
  if (!/^[A-Z]+ [!-~\x80-\xff]+$/.test(`${method} ${path}`) || ![...fields].every(isSound)) {
    throw new Error('the request has an invalid character');
  }
  const lines = [...fields].map(
    ([name, value]) => `${name.replace(/\b[a-z]/g, (first) => first.toUpperCase())}: ${value}\r\n`,
  );
  return `${method} ${path} HTTP/1.1\r\n${lines.join('')}\r\n`;
}

function loginBytes(login: string): Buffer {
  const bytes = Buffer.from(login.includes(':') ? login : `${login}:`).toString('latin1');
  const decode = (_: string, hex: string): string => String.fromCharCode(Number.parseInt(hex, 16));
  return Buffer.from(bytes.replace(/%([\da-f]{2})/gi, decode), 'latin1');
}

/** Undefined: more of the answer is needed. */
function findingOf(
  { statuses = [[200, 399]], text }: HttpQuestion,
  answer: HttpAnswer | 'foreign' | undefined,
  isClosed: boolean,
): Finding | undefined {
  if (answer === 'foreign') return failed('protocol', 'the answer is not HTTP');
  if (answer === undefined)
    return isClosed ? failed('closed', 'connection closed without an answer') : undefined;
  const { status: code, phrase, body, isComplete } = answer;
  const status = { code, phrase };
  const line = `HTTP status ${code}`;
  if (!statuses.some(([first, last]) => first <= code && code <= last)) {
    return { kind: 'failed', cause: 'status', text: line, status };
  }
  if (text === undefined || body.includes(Buffer.from(text).toString('latin1')))
    return { kind: 'passed', text: line, status };
  if (!isComplete) return undefined;
  const part =
    body.length < BODY_MAX
      ? 'the answer does'
      : `the first ${BODY_MAX / 1024} KiB of the answer do`;
  return { kind: 'failed', cause: 'text', text: `${part} not contain the expected text`, status };
}
