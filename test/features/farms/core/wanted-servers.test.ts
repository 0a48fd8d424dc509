import { describe, expect, test } from 'vitest';
import { wantedServers } from '../../../../src/features/farms/core/wanted-servers.ts';
import type { ServiceInstance } from '../../../../src/features/services/model/catalog.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import { sampleFarm } from './sample-farm.ts';

function instance(address: string, more: Partial<ServiceInstance> = {}): ServiceInstance {
  return {
    service: 'web',
    id: address,
    node: nodeId('alpha'),
    address,
    port: 8080,
    tags: [],
    meta: {},
    weights: { passing: 1, warning: 1 },
    status: 'passing',
    checks: [],
    source: 'program',
    createdAt: 1,
    ...more,
  };
}

const names = (farm: ReturnType<typeof sampleFarm>, ...instances: readonly ServiceInstance[]) =>
  wantedServers(farm, { instances }).map(({ name, share }) => `${name} ${share}`);

describe('the back ends of a farm', () => {
  test('are the addresses of its configuration, and the instances that clients may use', () => {
    const farm = sampleFarm('to: [web, 192.0.2.14:8080, "[2001:DB8::14]:80"]');
    const critical = instance('192.0.2.13', { status: 'critical' });
    const other = instance('192.0.2.9', { service: 'mail' });
    const twice = instance('192.0.2.14');
    expect(names(farm, instance('192.0.2.12'), critical, other, twice)).toEqual([
      '192.0.2.12:8080 1',
      '192.0.2.14:8080 1',
      '2001:db8::14:80 1',
    ]);
  });

  test('get their shares from the configuration, else from the service; a drained one gets nothing', () => {
    const farm = sampleFarm(
      'to: [web, 192.0.2.14:8080]',
      'weights: { "192.0.2.14:8080": 4 }',
      'drained: ["192.0.2.13:8080"]',
    );
    const busy = instance('192.0.2.12', { weights: { passing: 9, warning: 2 }, status: 'warning' });
    expect(names(farm, busy, instance('192.0.2.13'))).toEqual([
      '192.0.2.12:8080 2',
      '192.0.2.13:8080 0',
      '192.0.2.14:8080 4',
    ]);
    const heavy = instance('192.0.2.12', { weights: { passing: 1024, warning: 1 } });
    expect(names(farm, heavy)).toEqual(['192.0.2.12:8080 256', '192.0.2.14:8080 1']);
  });

  test('contain nothing of a registration but an address and a port', () => {
    const farm = sampleFarm('to: web');
    const strange = ['web.example', '192.0.2.1 check\n    server x 192.0.2.2', '', '1;del server'];
    const ports = [0, 65_536, 1.5, Number.NaN].map((port) => instance('192.0.2.12', { port }));
    expect(names(farm, ...strange.map((address) => instance(address)), ...ports)).toEqual([]);
  });
});
