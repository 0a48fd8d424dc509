import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { op } from '../../../src/features/coordination/tree/operations.ts';
import { connectFrame, requestFrame } from '../../sim/coordination/client-codec.ts';

export type Flood = 'silent' | 'unfinished' | 'passwords';

/** What the clients of a port send. */
export interface Protocol {
  readonly port: number;
  /** A pattern for the command line of the process that listens. */
  readonly process: string;
  readonly isTls?: true;
  /** The request of an ordinary client. Without one, the handshake of TLS is the answer. */
  readonly question?: Buffer | string;
  readonly isAnswer?: (bytes: Buffer) => boolean;
  readonly unfinished: Buffer | string;
  readonly passwords?: (attempt: number) => Buffer | string;
}

const filling = Buffer.alloc(200_000, 'x');

function framed(body: Buffer, length: number = body.length): Buffer {
  const head = Buffer.alloc(4);
  head.writeInt32BE(length);
  return Buffer.concat([head, body]);
}

function http(port: number, process: string, path: string): Protocol {
  const get = (more: string): string => `GET ${path} HTTP/1.1\r\nhost: localhost\r\n${more}\r\n`;
  return {
    port,
    process,
    question: get('connection: close\r\n'),
    isAnswer: (bytes) => bytes.toString('latin1').startsWith('HTTP/1.1 200'),
    unfinished: `PUT ${path} HTTP/1.1\r\nhost: localhost\r\ncontent-length: 1000000\r\n\r\n${filling}`,
    passwords: (attempt) => get(`x-consul-token: guess-${attempt}\r\n`),
  };
}

const session = framed(connectFrame(0, 4000, 0, '\0'.repeat(16)));
const zooKeeper = {
  process: 'coordination[.]js',
  question: session,
  isAnswer: (bytes: Buffer) => bytes.length >= 12 && bytes.readInt32BE(8) === 4000,
  unfinished: Buffer.concat([session, framed(filling, 1_000_000)]),
  passwords: (attempt: number) => {
    const guess = requestFrame(-4, op.auth, (out) => {
      out.int(0);
      out.data('digest');
      out.data(`super:guess-${attempt}`);
    });
    return Buffer.concat([session, framed(guess)]);
  },
};

/** The beginning of a record of TLS. */
const handshake = Buffer.concat([Buffer.from('1603013fff', 'hex'), filling.subarray(0, 16_000)]);
/** Its length, the header, and `ldap.consul` of the type A. */
const dnsQuestion = ['001d', '000100000001000000000000', '046c64617006636f6e73756c00', '00010001'];

export const protocols: Readonly<Record<string, Protocol>> = {
  http: http(8500, 'discovery[.]js', '/v1/catalog/services'),
  dns: {
    port: 8600,
    process: 'discovery[.]js',
    question: Buffer.from(dnsQuestion.join(''), 'hex'),
    isAnswer: (bytes) => bytes.length > 14,
    unfinished: Buffer.concat([Buffer.from('ffff', 'hex'), filling.subarray(0, 65_000)]),
  },
  coordination: { ...zooKeeper, port: 2181 },
  'coordination with TLS': { ...zooKeeper, port: 2281, isTls: true },
  monitoring: http(8080, 'coordination[.]js', '/commands/ruok'),
  metrics: http(9617, 'metrics --[l]isten', '/metrics'),
  'coordination servers': { port: 2888, process: 'coordination[.]js', unfinished: handshake },
  nodes: { port: 7400, process: 'agent[.]js', unfinished: handshake },
};

/** A connection whose errors only close it. */
export function connection(host: string, port: number, from: string, isTls: boolean): Socket {
  const plain = connect({ host, port, localAddress: from }).on('error', () => {});
  return isTls
    ? connectTls({ socket: plain, rejectUnauthorized: false }).on('error', () => {})
    : plain;
}
