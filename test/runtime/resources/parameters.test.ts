import { describe, expect, test } from 'vitest';
import { type AskedForm, readyQuestion } from '../../../src/model/health/ready-check.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { splitWords } from '../../../src/model/text/words.ts';
import { readAddressParameters } from '../../../src/runtime/resources/address-parameters.ts';
import { readProcessParameters } from '../../../src/runtime/resources/process-parameters.ts';
import { readDevices } from '../ip-json.ts';

const vip = instanceId('vip');
const forever = 4_294_967_295;

/** As `ip -json address show` prints a device. */
function printed(ifname: string, cidrs: readonly string[], more: object = {}): unknown {
  const found = cidrs.map((cidr) => {
    const [local = '', prefixlen] = cidr.split('/');
    const family = local.includes(':') ? 'inet6' : 'inet';
    return { family, local, prefixlen: Number(prefixlen), valid_life_time: forever };
  });
  return { ifname, flags: ['UP', 'LOWER_UP'], addr_info: found, ...more };
}

const devices = readDevices([
  printed('eth0', ['10.0.0.4/24', '10.0.0.50/32', 'fd00::4/64'], { altnames: ['enp1s0'] }),
  printed('eth1', ['10.0.0.5/16', 'fe80::1/64']),
  printed('eth2', ['10.3.0.5/24'], { flags: ['UP', 'NO-CARRIER'] }),
]);

function first(parameters: Record<string, string>): unknown {
  const read = readAddressParameters(vip, parameters, devices);
  return 'reason' in read ? read.reason : read.held[0];
}

describe('parameters of an address', () => {
  test('device and prefix come from the narrowest network that holds it', () => {
    const read = (ip: string): unknown => first({ ip });
    expect(read('10.0.0.50')).toEqual({
      instance: vip,
      address: '10.0.0.50',
      prefix: 24,
      device: 'eth0',
    });
    expect(read('10.0.9.9')).toMatchObject({ prefix: 16, device: 'eth1' });
    expect(read('FD00:0::0:77')).toMatchObject({ address: 'fd00::77', prefix: 64, device: 'eth0' });
    expect(read('10.0.0.50/25')).toMatchObject({ prefix: 25, device: 'eth0' });
  });

  test('a device and a prefix that are given are taken', () => {
    const given = { ip: '192.0.2.1', prefix: '32', device: 'eth1' };
    expect(first(given)).toMatchObject({
      prefix: 32,
      device: 'eth1',
    });
    const onDevice = { ip: '10.0.0.9', device: 'eth1' };
    expect(first(onDevice)).toMatchObject({
      prefix: 16,
      device: 'eth1',
    });
  });

  test.each(['eth0', 'enp1s0', 'eth0:1'])('%s is the device eth0', (device) => {
    expect(first({ ip: '192.0.2.1/24', device })).toMatchObject({ device: 'eth0' });
  });

  test('a network that is missing now may come, what is wrong stays wrong', () => {
    const cases: [Record<string, string>, RegExp][] = [
      [{ ip: '172.16.0.1' }, /^no network of this host contains 172.16.0.1: set a device/],
      [{ ip: '10.0.0.9', device: 'lan0' }, /^this host has no device lan0$/],
      [{ ip: '172.16.0.1', device: 'eth0' }, /^device eth0 has no network that contains/],
      [{ ip: '10.3.0.9' }, /^eth2 has no carrier, and its network contains 10.3.0.9$/],
    ];
    for (const [parameters, reason] of cases) {
      const trouble = { reason: expect.stringMatching(reason), mayPass: true };
      expect(readAddressParameters(vip, parameters, devices)).toEqual(trouble);
    }
    expect(readAddressParameters(vip, { ip: '10.0.0' }, devices)).toMatchObject({ mayPass: false });
  });

  test('an address in a network that only another floating one has is set beside that', () => {
    const other = { instance: vip, address: '192.0.2.1', prefix: 24, device: 'eth1' };
    expect(readAddressParameters(vip, { ip: '192.0.2.2' }, devices, [other])).toMatchObject({
      held: [{ address: '192.0.2.2', prefix: 24, device: 'eth1' }],
    });
  });

  test('what cannot be is refused in words', () => {
    const cases: [Record<string, string>, RegExp][] = [
      [{}, /^ip is missing$/],
      [{ ip: '10.0.0' }, /is not an IP address/],
      [{ ip: '10.0.0.256' }, /is not an IP address/],
      [{ ip: 'fe80::1%eth0' }, /is not an IP address/],
      [{ ip: '10.0.0.9/24/8' }, /is not an IP address/],
      [{ ip: '10.0.0.9/33' }, /is not an IP address/],
      [{ ip: 'fd00::1', prefix: '0' }, /^prefix must be 1 to 128: 0$/],
      [{ ip: '10.0.0.9', prefix: '33' }, /^prefix must be 1 to 32: 33$/],
      [{ ip: '10.0.0.9', announce: 'often' }, /^announce must be a time/],
      [{ ip: '10.0.0.9/24', prefix: '16' }, /contradicts/],
      [{ ip: '127.0.0.9' }, /cannot be a floating address/],
      [{ ip: '224.0.0.9' }, /cannot be a floating address/],
      [{ ip: 'ff02::1' }, /cannot be a floating address/],
      [{ ip: '::1' }, /cannot be a floating address/],
      [{ ip: '10.0.0.9', device: 'eth0; reboot' }, /not the name of a network device/],
    ];
    for (const [parameters, reason] of cases) expect(first(parameters)).toMatch(reason);
  });
});

describe('parameters of a process', () => {
  test('the command is split as a shell splits, and nothing is expanded', () => {
    expect(splitWords(`a 'b c' "d \\"e\\"" f\\ g $HOME '' x"y"z`)).toEqual([
      ...['a', 'b c', 'd "e"', 'f g', '$HOME', '', 'xyz'],
    ]);
    expect(splitWords('  ')).toEqual([]);
    expect(splitWords(`a 'b`)).toBeUndefined();
    expect(splitWords('a "b')).toBeUndefined();
    expect(splitWords('a \\')).toBeUndefined();
  });

  test('each kind of ready check is told apart', () => {
    const ready = (text: string): unknown => {
      const read = readProcessParameters({ command: 'x', ready: text });
      return typeof read === 'string' ? read : read.ready;
    };
    const asked = (text: string) => readyQuestion(ready(text) as AskedForm, 1);
    const port = (host: string, port: number) => ({ to: { host, port }, needsReaction: false });
    expect(asked('8080')).toMatchObject(port('127.0.0.1', 8080));
    expect(asked('db.example:80')).toMatchObject(port('db.example', 80));
    expect(asked('[::1]:80')).toMatchObject(port('::1', 80));
    expect(asked('https://me:pw@localhost:8443/a b')).toMatchObject({
      to: { host: 'localhost', port: 8443 },
      path: '/a%20b',
      login: 'me:pw',
      headers: { host: 'localhost:8443' },
      tls: { name: 'localhost', trusts: 'system' },
    });
    for (const line of ['http', '/', ':80/', 'http://:80/'])
      expect(asked(line)).toMatchObject({ to: { host: '127.0.0.1', port: 80 }, path: '/' });
    for (const line of ['test -e /up', 'true', 'false', 'up.sh', 'http :80/up', '/usr/bin/up'])
      expect(ready(line)).toEqual({ kind: 'command', argv: line.split(' ') });
    expect(asked('127.1:80')).toMatchObject(port('127.0.0.1', 80));
    expect(asked('[::]:80')).toMatchObject(port('::1', 80));
    for (const line of ['', '8O80', '“/up”', 'localhost/up', 'yes', 'http:/up'])
      expect(ready(line)).toMatch(/^ready /);
    expect(ready('off')).toBeUndefined();
    expect(ready('70000')).toBe('ready needs a port from 1 to 65535');
  });

  test('everything has a default, and signals are known by either name', () => {
    expect(readProcessParameters({ command: 'run me' })).toEqual({
      limits: [],
      argv: ['run', 'me'],
      user: undefined,
      directory: '/',
      environment: {},
      ready: undefined,
      stopSignal: 'SIGTERM',
    });
    const quick = readProcessParameters({ command: 'x', 'stop-signal': 'quit', shell: 'yes' });
    expect(quick).toMatchObject({ stopSignal: 'SIGQUIT', argv: ['/bin/sh', '-c', 'x'] });
  });

  test('what is wrong is told', () => {
    const wrong: Record<string, string>[] = [
      {},
      { command: ' ' },
      { command: 'x', directory: 'here' },
      { command: 'x', environment: 'A=1 B' },
      { command: 'x', 'stop-signal': '9' },
    ];
    expect(wrong.map((parameters) => typeof readProcessParameters(parameters))).toEqual(
      wrong.map(() => 'string'),
    );
  });
});
