import { expect, test } from 'vitest';
import { AddressRoutes } from '../../../src/runtime/resources/address-routes.ts';
import { RouteLedger } from '../../../src/runtime/routes/route-ledger.ts';

const address = '10.99.0.100';
const substitute = {
  isIpv6: false,
  table: 'main',
  destination: '203.0.113.0/24',
  metric: '0',
  protocol: 'boot',
  source: undefined,
  device: 'net0',
  path: 'via 10.99.0.3 dev net0',
};
const added = { ...substitute, source: address };
const devicesWith = (...floating) => [
  {
    name: 'net0',
    otherNames: [],
    addresses: [
      { address: '10.99.0.1', prefix: 24 },
      ...floating.map((it) => ({ address: it, prefix: 24, lifetimeS: 1, preferredS: 0 })),
    ],
  },
];

test('an added route ends with each stop, also if the reports of its substitute come late', () => {
  const ledger = new RouteLedger([]);
  for (let round = 0; round < 2; round++) {
    ledger.hold([{ address, device: 'net0' }], devicesWith());
    ledger.compare([], devicesWith(address));
    ledger.routeChanged(added, false);
    ledger.compare([added], devicesWith(address));
    ledger.addressGone(address);
    expect(ledger.compare([], devicesWith())[0]).toMatchObject({ route: substitute });
    ledger.stop(address);
    expect(ledger.compare([substitute], devicesWith()), `round ${round}`).toMatchObject([
      { verb: 'del', route: substitute },
    ]);
    for (const isDeleted of [false, true]) ledger.routeChanged(substitute, isDeleted);
  }
});

test('an added route ends with a stop that arrives during a list from before its substitute', async () => {
  const begun = Promise.withResolvers();
  const early = Promise.withResolvers();
  let kernel = [];
  let lists = 0;
  const network = {
    routes() {
      begun.resolve();
      return lists++ === 0 ? early.promise : kernel;
    },
    change(changes) {
      if (changes.some(({ verb }) => verb === 'del')) kernel = [];
    },
  };
  const files = { load: () => [{ route: added, address, origin: 'added' }], save() {} };
  const routes = new AddressRoutes(network, { look: () => devicesWith() }, files);
  routes.take({ kind: 'address-gone', address });
  await begun.promise;
  kernel = [substitute];
  const stopped = routes.stop([address]);
  early.resolve([]);
  await stopped;
  expect(kernel).toEqual([]);
});
