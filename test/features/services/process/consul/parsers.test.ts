import { describe, expect, test } from 'vitest';
import { fieldsOf } from '../../../../../src/features/services/process/consul/fields.ts';
import { readFilter } from '../../../../../src/features/services/process/consul/filter.ts';
import {
  durationOf,
  parseGoDuration,
} from '../../../../../src/features/services/process/consul/go-duration.ts';
import {
  type GivenService,
  readService,
} from '../../../../../src/features/services/process/consul/read-service.ts';

test('durations are those of Go, and numbers in a body are nanoseconds', () => {
  const texts = ['10s', '1m30s', '120000ms', '1.5h', '0', '250us'];
  expect(texts.map(parseGoDuration)).toEqual([10_000, 90_000, 120_000, 5_400_000, 0, 0.25]);
  for (const text of ['', '10', 's', '1 s', '-1s', '10s5'])
    expect(parseGoDuration(text), text).toBeUndefined();
  expect(durationOf(5_000_000_000)).toBe(5000);
});

describe('filters', () => {
  const row = {
    Service: { Tags: ['v1', 'canary'], Meta: { 'app.kind': 'x', zone: 'a' }, Port: 80 },
    Node: { Node: 'alpha', Meta: {} },
  };
  const holds = (text: string): boolean | undefined =>
    readFilter(new URLSearchParams({ filter: text }))?.(row);

  test('that clients send', () => {
    for (const text of [
      '"v1" in Service.Tags',
      'Service.Tags contains "canary"',
      'Service.Meta.zone == "a" and Node.Node != "bravo"',
      'Service.Meta["app.kind"] == x',
      'Service.Port == 80',
      'not ("v2" in Service.Tags) and (Service.Meta.zone == b or Node.Meta is empty)',
      'zone in Service.Meta and "v2" not in Service.Tags and Service.Tags is not empty',
    ]) {
      expect(holds(text), text).toBe(true);
    }
    expect(holds('Service.Meta.other == ""')).toBe(false);
    expect(readFilter(new URLSearchParams())).toBeUndefined();
  });

  test('find a map equal to no text, whatever its keys are', () => {
    const odd = { Service: { Meta: { toString: 'x' } } };
    const on = (filter: string): boolean | undefined =>
      readFilter(new URLSearchParams({ filter }))?.(odd);
    expect([on('Service.Meta == 1'), on('Service.Meta != 1')]).toEqual([false, true]);
    expect(on('Service.Meta.toString == x')).toBe(true);
  });

  test('that cannot be used are refused with the reason', () => {
    const nested = '('.repeat(50);
    for (const text of [
      'Service.Tags matches "v.*"',
      'Tags == "x"',
      '(a == b',
      'a ==',
      '"a',
      '} x',
      nested,
    ]) {
      expect(() => holds(text), text).toThrow('the filter cannot be used');
    }
  });
});

describe('a service in the body of a client', () => {
  const read = (body: object): GivenService =>
    readService(fieldsOf(Buffer.from(JSON.stringify(body))));

  test('may come from a client in Go, which sends every key', () => {
    const check = {
      Interval: '10s',
      HTTP: 'http://127.0.0.1/health',
      Args: [],
      TTL: '',
      Header: null,
    };
    expect(
      read({ ID: '', Name: 'web', Tags: null, Port: 80, Address: '', Check: check, Checks: null }),
    ).toEqual({
      id: 'web',
      service: 'web',
      port: 80,
      tags: [],
      meta: {},
      weights: { passing: 1, warning: 1 },
      checks: [
        {
          id: 'service:web',
          name: "Service 'web' check",
          status: undefined,
          kind: {
            kind: 'http',
            url: 'http://127.0.0.1/health',
            method: 'GET',
            headers: {},
            everyMs: 10_000,
            timeoutMs: 10_000,
          },
        },
      ],
    });
  });

  test('has numbered checks if there are several, and a removal after a minute at the earliest', () => {
    const checks = [
      { ttl: '5s', deregister_critical_service_after: '1s' },
      { tcp: '[::1]:80', interval: 1e9 },
    ];
    expect(read({ name: 'web', checks }).checks).toMatchObject([
      { id: 'service:web:1', kind: { kind: 'heartbeat', ttlMs: 5000 }, removeAfterMs: 60_000 },
      { id: 'service:web:2', kind: { kind: 'tcp', host: '::1', port: 80, everyMs: 1000 } },
    ]);
  });

  test('has one clear error for each mistake', () => {
    for (const [check, message] of [
      [{ Script: '/bin/true', Interval: '1s' }, 'checks that run a program are not possible'],
      [{ GRPC: '127.0.0.1:1', Interval: '1s' }, 'GRPC is not supported'],
      [{ HTTP: 'http://127.0.0.1' }, 'the check has no Interval'],
      [{ HTTP: 'http://127.0.0.1', Interval: 'soon' }, 'Interval must be a duration'],
      [{ HTTP: 'http://127.0.0.1', Interval: '1s', Method: 'DELETE' }, 'checks change nothing'],
      [{ TCP: 'here', Interval: '1s' }, 'TCP must be HOST:PORT'],
      [{ TTL: '1s', Status: 'good' }, 'Status must be one of'],
      [{}, 'a check needs TTL'],
    ] as const) {
      expect(() => read({ Name: 'web', Check: check }), message).toThrow(message);
    }
    expect(() => read({ Name: 'web', Tags: 'x' })).toThrow('body.Tags must be a list');
  });
});

test('too many checks are refused before each gets a copy of the id of the service', () => {
  const withChecks = (count: number): GivenService => {
    const body = { Name: 'web', Checks: Array(count).fill({ TTL: '1s' }) };
    return readService(fieldsOf(Buffer.from(JSON.stringify(body))));
  };
  expect(withChecks(16).checks).toHaveLength(16);
  expect(() => withChecks(17)).toThrow('the service has 17 checks, and the limit is 16');
});
