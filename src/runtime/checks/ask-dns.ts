import type { Socket } from 'node:dgram';
import { keyOf } from '../../model/config-file/checks/check-addresses.ts';
import { isIpAddress } from '../../model/health/health-form.ts';
import {
  type DnsQuestion,
  dnsTypes,
  type Endpoint,
  type Finding,
} from '../../model/health/question.ts';
import { type Attempt, failed, findingOf } from './attempt.ts';

const NXDOMAIN = 3;
/** After a silence of this length, or of half the timeout, a reply is also looked for from other addresses. */
const SILENCE_MS = 250;
const codeNames: Readonly<Record<number, string>> = {
  1: 'FORMERR',
  2: 'SERVFAIL',
  3: 'NXDOMAIN',
  4: 'NOTIMP',
  5: 'REFUSED',
};

export function askDns(question: DnsQuestion, run: Attempt): void {
  const { to, name, type } = question;
  const id = Math.floor(Math.random() * 0x1_0000);
  const labels = name.split('.').filter((label) => label !== '');
  const query = Buffer.concat([
    // Recursion is desired; one question, of the class IN.
    Buffer.from([id >> 8, id & 0xff, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0]),
    ...labels.flatMap((label) => [Buffer.from([label.length]), Buffer.from(label)]),
    Buffer.from([0, 0, dnsTypes[type], 0, 1]),
  ]);
  const isReply = (answer: Buffer): boolean => answer.length >= 12 && answer.readUInt16BE(0) === id;
  sendDatagram(to, query, run, (answer) => {
    if (isReply(answer)) run.end(judged(question, answer));
  });
  const silenceMs = Math.min(SILENCE_MS, question.timeoutMs / 2);
  const timer = setTimeout(() => findOtherSource(to, query, run, isReply), silenceMs).unref();
  alsoRelease(run, () => clearTimeout(timer));
}

/**
 * A server that listens on all addresses may reply from another one than was asked. The kernel hides such a reply from a connected
 * socket, so the query is repeated from an unconnected one. That socket does not judge anything else.
 */
function findOtherSource(
  { host, port }: Endpoint,
  query: Buffer,
  run: Attempt,
  isReply: (answer: Buffer) => boolean,
): void {
  const socket = socketFor(host).unref();
  alsoRelease(run, () => socket.close());
  const plain = (address: string): string => keyOf(address.replace(/%.*/, ''));
  socket.on('error', () => {});
  socket.on('message', (answer, { address }) => {
    if (!isReply(answer) || !isIpAddress(host) || plain(address) === plain(host)) return;
    const text = `the reply comes from ${address} instead of ${host}, so clients discard it`;
    run.end(failed('protocol', text));
  });
  socket.send(query, port, host, () => {});
}

function alsoRelease(run: Attempt, free: () => void): void {
  const { release } = run;
  run.release = () => {
    free();
    release();
  };
}

function socketFor(host: string): Socket {
  return process.getBuiltinModule('node:dgram').createSocket(host.includes(':') ? 'udp6' : 'udp4');
}

function judged({ name, type, needs }: DnsQuestion, answer: Buffer): Finding {
  const code = answer.readUInt8(3) & 0x0f;
  const text = `DNS answer ${code === 0 ? 'NOERROR' : (codeNames[code] ?? code)} for ${name}`;
  const isGood = code === 0 || needs === 'reply' || (code === NXDOMAIN && needs === 'verdict');
  if (!isGood) return failed('status', text);
  const isTruncated = (answer.readUInt8(2) & 2) !== 0;
  const lacksRecord = needs === 'record' && answer.readUInt16BE(6) === 0 && !isTruncated;
  return lacksRecord
    ? failed('text', `DNS has no ${type} record for ${name}`)
    : { kind: 'passed', text };
}

/** Sends one datagram from a connected socket, which learns of a refusal. */
export function sendDatagram(
  { host, port }: Endpoint,
  datagram: Buffer,
  run: Attempt,
  answered: (answer: Buffer) => void,
): void {
  const socket = socketFor(host);
  run.release = () => socket.close();
  const fail = (error: Error | null): void => {
    if (error !== null) run.end(findingOf(error, true));
  };
  socket.on('error', fail).on('message', answered);
  socket.on('connect', () => socket.send(datagram, fail)).connect(port, host);
}
