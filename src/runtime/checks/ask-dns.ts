import {
  type DnsQuestion,
  dnsTypes,
  type Endpoint,
  type Finding,
} from '../../model/health/question.ts';
import { type Attempt, failed, findingOf } from './attempt.ts';

const NXDOMAIN = 3;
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
  sendDatagram(to, query, run, (answer) => {
    if (answer.length >= 12 && answer.readUInt16BE(0) === id) run.end(judged(question, answer));
  });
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
  const socket = process
    .getBuiltinModule('node:dgram')
    .createSocket(host.includes(':') ? 'udp6' : 'udp4');
  run.release = () => socket.close();
  const fail = (error: Error | null): void => {
    if (error !== null) run.end(findingOf(error, true));
  };
  socket.on('error', fail).on('message', answered);
  socket.on('connect', () => socket.send(datagram, fail)).connect(port, host);
}
