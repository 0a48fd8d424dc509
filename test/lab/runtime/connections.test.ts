import { createServer } from 'node:net';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { ConnectionFacts, ConnectionNeeds } from '../../../src/core/node/node-io.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { AddressAgent } from '../../../src/runtime/resources/address-agent.ts';
import { ReachWatch } from '../../../src/runtime/resources/reach-watch.ts';
import { inFamily } from '../ip-family.ts';
import { TwoNetworks } from './network.ts';
import { until } from './support.ts';

const vip = { resource: resourceId('vip'), parameters: { ip: inFamily('10.99.0.50') } };

describe('the connections of a host that holds no address', () => {
  let networks: TwoNetworks;
  let close = (): void => {};

  // New ones for each test: a device that is switched off loses its IPv6 addresses.
  beforeEach(() => {
    networks = new TwoNetworks();
  });
  afterEach(() => {
    close();
    networks.remove();
  });

  /** What the host reports, the newest last. */
  function follow(needs: ConnectionNeeds): readonly ConnectionFacts[] {
    const reports: ConnectionFacts[] = [];
    const agent = new AddressAgent({
      node: 'left',
      heart: { setAddress: async () => 'no', removeAddress: async () => undefined },
      onGone: () => {},
      onRestored: () => {},
      onConnections: (facts) => reports.push(facts),
      namespace: networks.path(networks.left),
    });
    close = () => {
      agent.close();
    };
    agent.followConnections(needs);
    return reports;
  }

  test('a cable that is unplugged, and plugged in again', async () => {
    const reports = follow({ addresses: [vip], reach: [] });
    const device = { device: 'net0', resources: [vip.resource] };
    const untilReported = (hasCarrier: boolean): Promise<unknown> =>
      until(() => reports.at(-1)?.devices[0]?.hasCarrier === hasCarrier);
    await untilReported(true);
    networks.ip(networks.right, 'link', 'set', 'net0', 'down');
    await untilReported(false);
    networks.ip(networks.right, 'link', 'set', 'net0', 'up');
    await untilReported(true);
    expect(reports).toEqual(
      [true, false, true].map((hasCarrier) => ({
        devices: [{ ...device, hasCarrier }],
        reaches: undefined,
      })),
    );
  });

  test('a device that loses its own address with its carrier, as under systemd-networkd', async () => {
    const reports = follow({ addresses: [vip], reach: [] });
    await until(() => reports.length > 0);
    networks.ip(networks.right, 'link', 'set', 'net0', 'down');
    networks.ip(networks.left, 'addr', 'flush', 'dev', 'net0');
    await until(() => reports.length > 1);
    expect(reports[1]?.devices).toEqual([
      { device: 'net0', hasCarrier: false, resources: ['vip'] },
    ]);
  });

  test('a cable that is plugged in after the start', async () => {
    networks.ip(networks.right, 'link', 'set', 'net0', 'down');
    const reports = follow({ addresses: [vip], reach: [] });
    await until(() => reports.at(-1)?.devices[0]?.hasCarrier === false);
    networks.ip(networks.right, 'link', 'set', 'net0', 'up');
    await until(() => reports.at(-1)?.devices[0]?.hasCarrier === true);
  });

  test('one answer from several addresses is enough', async () => {
    const reach = ['10.99.0.99', '10.99.0.2', 'fd99::2'].map((address) => ({
      address,
      port: undefined,
    }));
    const reports = follow({ addresses: [], reach });
    const untilReported = (reaches: boolean): Promise<unknown> =>
      until(() => reports.at(-1)?.reaches === reaches);
    await untilReported(true);
    const { right } = networks;
    networks.ip(right, 'addr', 'del', '10.99.0.2/24', 'dev', 'net0');
    networks.ip(right, 'addr', 'del', 'fd99::2/64', 'dev', 'net0');
    await untilReported(false);
    networks.ip(right, 'addr', 'add', '10.99.0.2/24', 'dev', 'net0');
    networks.ip(right, 'addr', 'add', 'fd99::2/64', 'dev', 'net0', 'nodad');
    await untilReported(true);
    expect(reports.map(({ reaches }) => reaches)).toEqual([true, false, true]);
  });

  test('an address without a route is not reached', async () => {
    const reports = follow({ addresses: [], reach: [{ address: '192.0.2.1', port: undefined }] });
    await until(() => reports.length > 0);
    expect(reports).toEqual([{ devices: [], reaches: false }]);
  });

  test('a host without ping(8) says nothing about its connections', async () => {
    let changes = 0;
    const watch = new ReachWatch(() => {
      changes += 1;
    }, ['/nonexistent/program']);
    close = () => watch.close();
    watch.follow([{ address: '10.99.0.2', port: undefined }]);
    await until(() => changes > 0);
    expect(watch.reaches).toBeUndefined();
  });

  test('a TCP service is reached while it accepts connections', async () => {
    const server = createServer((socket) => socket.end());
    await new Promise<void>((resolve) => {
      server.listen(0, '127.0.0.1', resolve);
    });
    const address = server.address();
    const port = typeof address === 'object' ? (address?.port ?? 0) : 0;
    const watch = new ReachWatch(() => {});
    close = () => watch.close();
    watch.follow([{ address: '127.0.0.1', port }]);
    await until(() => watch.reaches === true);
    server.close();
    await until(() => watch.reaches === false);
  });
});
