import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ipBytes, ipText } from '../../../src/runtime/kernel/address-bytes.ts';
import { decodeAddress, encodeDeviceChange } from '../../../src/runtime/kernel/device-messages.ts';
import {
  Attributes,
  attribute,
  encodeMessage,
  messagesIn,
} from '../../../src/runtime/kernel/netlink-messages.ts';
import { etherTypes } from '../../../src/runtime/kernel/packet-socket.ts';
import { decodeRoute, encodeRouteChange } from '../../../src/runtime/kernel/route-messages.ts';
import { announcementsOf, claimIn } from '../../../src/runtime/resources/neighbour-packets.ts';
import { readRouteCommand, routeCommandText } from '../../../src/runtime/routes/route.ts';

const bytes = (minLength: number, maxLength = minLength) =>
  fc.uint8Array({ minLength, maxLength }).map((it) => Buffer.from(it));
const addressOf = (isIpv6: boolean) => bytes(isIpv6 ? 16 : 4).map(ipText);
const anyAddress = fc.boolean().chain(addressOf);
/** Some are named like the words of a route. */
const devices = ['', 'eth0', 'bond0.7', 'via', 'mtu', 'scope'];
const device = fc.constantFrom(...devices.slice(1));
const indexOf = (name: string): number => devices.indexOf(name);

test('an address has the same bytes after its text', () => {
  fc.assert(fc.property(fc.oneof(bytes(4), bytes(16)), (it) => ipBytes(ipText(it)).equals(it)));
});

test('messages and their attributes are read as they were written', () => {
  const message = fc.array(bytes(0, 40), { maxLength: 6 });
  fc.assert(
    fc.property(fc.array(message, { maxLength: 5 }), (all) => {
      const encoded = all.map((values, at) => {
        const body = Buffer.concat(values.map((value, type) => attribute(type, value)));
        return encodeMessage({ type: 20, flags: 0, body }, at);
      });
      const read = [...messagesIn(Buffer.concat(encoded))].map(({ body, sequence }) =>
        all[sequence].map((_, type) => new Attributes(body).bytes(type)),
      );
      expect(read).toEqual(all);
    }),
  );
});

test('an address is read as it was set', () => {
  const seconds = fc.option(fc.integer({ min: 0, max: 2 ** 31 }), { nil: undefined });
  const form = { address: anyAddress, prefix: fc.nat(32), lifetimeS: seconds, preferredS: seconds };
  fc.assert(
    fc.property(fc.record(form), device, (settings, device) => {
      const { body } = encodeDeviceChange({ kind: 'set-address', device, ...settings }, indexOf);
      expect(decodeAddress(body)).toMatchObject({
        index: indexOf(device),
        address: { ...settings },
      });
    }),
  );
});

const optional = (words) => fc.option(words, { nil: '' });
const route = fc.boolean().chain((isIpv6) => {
  const hop = fc.tuple(addressOf(isIpv6), device).map(([to, on]) => `via ${to} dev ${on}`);
  const nextHop = fc
    .tuple(hop, fc.integer({ min: 1, max: 256 }))
    .map(([it, weight]) => `nexthop ${it} weight ${weight}`);
  const options = fc.tuple(
    optional(fc.constantFrom('mtu 1400', 'mtu lock 9000')),
    optional(fc.constant('congctl bbr')),
    optional(fc.constantFrom('pref low', 'pref medium', 'pref high')),
  );
  const path = fc.oneof(
    fc.tuple(hop, optional(fc.constant('scope link')), optional(fc.constant('onlink')), options),
    fc.tuple(options, fc.array(nextHop, { minLength: 2, maxLength: 4 })),
  );
  return fc.record({
    isIpv6: fc.constant(isIpv6),
    table: fc.constantFrom('main', 'default', '7', '100000'),
    destination: fc.oneof(
      fc.constant(isIpv6 ? '::/0' : '0.0.0.0/0'),
      addressOf(isIpv6).map((it) => `local ${it}`),
      fc.tuple(addressOf(isIpv6), fc.integer({ min: 1, max: 31 })).map((it) => it.join('/')),
    ),
    metric: fc.nat().map(String),
    protocol: fc.constantFrom('boot', 'kernel', 'dhcp', '77'),
    source: fc.option(addressOf(isIpv6), { nil: undefined }),
    path: path.map((words) => words.flat().filter(Boolean).join(' ')),
  });
});

test('a route is the same after its message, also by way of the file for the heart', () => {
  fc.assert(
    fc.property(route, (route) => {
      const change = { kind: 'route', verb: 'add', route };
      for (const it of [change, readRouteCommand(routeCommandText(change))]) {
        const { body } = encodeRouteChange(it, indexOf);
        expect(decodeRoute(body, (index) => devices[index])).toMatchObject({ ...route });
      }
    }),
  );
});

test('the heart reads the routes that an agent of an older release has written', () => {
  const line =
    'route replace 0.0.0.0/0 table local table 254 metric 0 proto redirect proto dhcp src 10.0.0.9 via 10.0.0.1 dev eth0';
  const route = {
    table: '254',
    protocol: 'dhcp',
    source: '10.0.0.9',
    path: 'via 10.0.0.1 dev eth0',
  };
  expect(readRouteCommand(line)).toMatchObject({ verb: 'replace', route });
});

test('an announcement names its sender, on Ethernet and InfiniBand', () => {
  const mac = fc.oneof(bytes(6), bytes(20));
  fc.assert(
    fc.property(anyAddress, mac, (address, own) => {
      const text = own.toString('hex').match(/../g).join(':');
      const sender = { hardware: own.length === 6 ? 1 : 32, mac: text, broadcastMac: text };
      for (const { type, payload } of announcementsOf(address, sender, false))
        expect(claimIn(type, payload, own.length)).toEqual({ address, mac: text });
    }),
  );
});

test('no packet from the network makes the reader of answers throw or hang', () => {
  const type = fc.constantFrom(etherTypes.arp, etherTypes.ipv6);
  fc.assert(
    fc.property(type, fc.oneof(bytes(0, 30), bytes(64, 120)), (type, packet) => {
      expect(claimIn(type, packet, 6)?.mac ?? '00:00:00:00:00:00').toHaveLength(17);
    }),
  );
});
