import { expect } from 'vitest';
import { fieldsOf } from '../../src/features/services/process/consul/fields.ts';
import { readFilter } from '../../src/features/services/process/consul/filter.ts';
import { readService } from '../../src/features/services/process/consul/read-service.ts';
import { EtcdError } from '../../src/features/services/process/etcd/etcd-error.ts';
import { Message } from '../../src/features/services/process/etcd/message.ts';
import { readTransaction } from '../../src/features/services/process/etcd/read-transaction.ts';
import { Refusal } from '../../src/features/services/process/http/refusal.ts';
import { BODY_MAX, readHttpAnswer } from '../../src/runtime/checks/http-answer.ts';
import {
  decodeMessage,
  encodeCall,
  messageBytes,
  prefixBytes,
} from '../../src/runtime/dbus/bus-message.ts';
import { MalformedMessage, ValueReader } from '../../src/runtime/dbus/value-reader.ts';
import { attribute } from '../../src/runtime/kernel/netlink-messages.ts';
import { decodeConnection } from '../../src/runtime/kernel/redirected-connections.ts';
import { words } from '../../src/runtime/kernel/socket-calls.ts';
import { decodeSocket } from '../../src/runtime/kernel/sockets.ts';
import { decodeRaftMessage, encodeRaftMessage } from '../../src/runtime/net/raft-codec.ts';

interface Parser {
  readonly name: string;
  /** Valid inputs. */
  readonly samples: readonly Buffer[];
  readonly isJson?: true;
  /** Returns undefined for an input that it does not take. */
  readonly read: (bytes: Buffer) => unknown;
  /** The only error that it may throw. */
  readonly refusal?: abstract new (
    ...values: never[]
  ) => Error;
}

const texts = (...all) => all.map((it) => Buffer.from(it));
const json = (...all) => texts(...all.map((it) => JSON.stringify(it)));
const nested = (type, ...parts) => attribute(type, Buffer.concat(parts));

const configuration = { voters: ['alpha', 'beta'], learners: [] };
const entries = [
  { kind: 'configuration', index: 9, term: 5, configuration },
  { kind: 'command', index: 10, term: 5, command: Buffer.from('set') },
];
const piece = { offset: 0, text: '', last: true, bytes: Buffer.from('piece') };
const raftMessages = [
  { kind: 'vote', term: 5, lastIndex: 3, lastTerm: 4, transfer: true, isPair: true },
  { kind: 'append', term: 5, previousIndex: 8, previousTerm: 5, entries, commit: 6 },
  { kind: 'heartbeat-reply', term: 5, round: 3, received: 0, patienceMs: 500, repair: 0 },
  {
    kind: 'snapshot',
    term: 5,
    index: 9,
    snapshotTerm: 4,
    configuration,
    configurationIndex: 2,
    ...piece,
  },
];

/** A variant with the dictionary { toString: 7 }. */
const dictionary = Buffer.concat([
  Buffer.from('\x05a{sv}\0\0'),
  words(20, 0, 8),
  Buffer.from('toString\0\x01u\0'),
  words(7),
]);

const tuple = (type, from, to) =>
  nested(
    type,
    nested(1, attribute(1, Buffer.from(from)), attribute(2, Buffer.from(to))),
    nested(2, attribute(2, Buffer.of(200, 1)), attribute(3, Buffer.of(0, 80))),
  );
const connection = Buffer.concat([
  words(2),
  tuple(1, [10, 0, 0, 9], [10, 0, 0, 1]),
  tuple(2, [172, 17, 0, 2], [10, 0, 0, 9]),
  nested(4, nested(1, attribute(1, Buffer.of(3)))),
]);
const socketOf = (family) =>
  Buffer.concat([
    Buffer.concat([Buffer.of(family, 1, 0, 0, 0, 80, 200, 1, 10, 0, 0, 1)], 72),
    attribute(2, Buffer.alloc(104)),
    attribute(11, Buffer.of(1)),
    attribute(21, Buffer.alloc(8)),
  ]);

const row = { Service: { Tags: ['v2'], Port: 80, Meta: { 'a.b': 'c' } }, Node: { Meta: {} } };
const put = { request_put: { key: 'YQ==', value: 'Yg==', lease: '7', prev_kv: true } };
const range = {
  request_range: { key: 'YQ==', range_end: 'AA==', limit: 5, sort_order: 'DESCEND' },
};

export const parsers: readonly Parser[] = [
  {
    name: 'messages of Raft',
    samples: raftMessages.map(encodeRaftMessage),
    read: decodeRaftMessage,
  },
  {
    name: 'messages of D-Bus',
    samples: [
      encodeCall(
        { destination: 'a.b', path: '/a', interface: 'a.b', member: 'Get', args: ['x', 'y'] },
        1,
      ),
    ],
    read(bytes) {
      if (bytes.length < prefixBytes || bytes.length < messageBytes(bytes)) return undefined;
      return decodeMessage(bytes.subarray(0, messageBytes(bytes))).readBody();
    },
    refusal: MalformedMessage,
  },
  {
    name: 'values of D-Bus',
    samples: [dictionary, Buffer.concat([Buffer.from('\x05a(ut)\0\0'), words(16, 0, 1, 0, 2, 0)])],
    read: (bytes) => new ValueReader(bytes, true).values('v'),
    refusal: MalformedMessage,
  },
  {
    name: 'answers of HTTP',
    samples: texts(
      'HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello',
      'HTTP/1.1 503 Busy\r\nTransfer-Encoding: chunked\r\n\r\n3;x=y\r\nabc\r\n2\r\nde\r\n0\r\n\r\n',
    ),
    read(bytes) {
      const answer = readHttpAnswer(bytes.toString('latin1'), false);
      if (typeof answer !== 'object') return undefined;
      expect(answer.phrase).toMatch(/^[ -~]*$/);
      expect(answer.body.length).toBeLessThanOrEqual(Math.min(BODY_MAX, bytes.length));
      return answer;
    },
  },
  {
    name: 'filters of Consul',
    samples: texts(
      'Service.Tags contains "v\\"2" and not (Node.Meta.zone != `b` or Service.Port == 80)',
      '"v2" not in Service.Tags or Service.Meta["a.b"] is not empty',
    ),
    read: (bytes) => readFilter(new URLSearchParams({ filter: bytes.toString() }))?.(row),
    refusal: Refusal,
  },
  {
    name: 'services of Consul',
    samples: json({
      Name: 'web',
      ID: 'web1',
      Address: '10.0.0.1',
      Port: 80,
      Tags: ['a'],
      Meta: { b: 'c' },
      Check: { TTL: '1m30s', Status: 'passing' },
      Checks: [
        {
          HTTP: 'http://localhost/',
          Interval: 1e9,
          Header: { d: ['e'] },
          FailuresBeforeCritical: 2,
        },
        { TCP: '[::1]:80', Interval: '5s', DeregisterCriticalServiceAfter: '2m' },
      ],
    }),
    isJson: true,
    read(bytes) {
      const service = readService(fieldsOf(bytes));
      // The log stores it as JSON, which has no infinite numbers.
      JSON.stringify(service, (key, it) => (it === Infinity ? expect.unreachable(key) : it));
      return service;
    },
    refusal: Refusal,
  },
  {
    name: 'requests of etcd',
    samples: json({
      compare: [{ key: 'YQ==', target: 'MOD', result: 1, mod_revision: '3' }],
      success: [put, range],
      failure: [{ request_txn: { success: [{ request_delete_range: { key: 'YQ==' } }] } }],
    }),
    isJson: true,
    read: (bytes) => readTransaction(Message.parse(bytes)),
    refusal: EtcdError,
  },
  {
    name: 'sockets of sock_diag',
    samples: [socketOf(2), socketOf(10)],
    read: (bytes) => decodeSocket('tcp', bytes),
    refusal: RangeError,
  },
  {
    name: 'connections of conntrack',
    samples: [connection],
    read: decodeConnection,
    refusal: RangeError,
  },
];
