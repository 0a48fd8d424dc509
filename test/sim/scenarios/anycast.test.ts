import { expect, it } from 'vitest';
import { configOf } from '../../cli/support/status-fixture.ts';
import { SpeakerHost } from '../features/bgp.ts';
import { HealthHost } from '../features/health.ts';
import { grayFaults } from '../gray-faults.ts';
import { Cluster } from '../support/cluster.ts';

const {
  resources,
  rules,
  bgp = [],
} = configOf(`cluster: demo
bgp: { router: { at: 192.0.2.254, as: 65000, local-as: 65010 } }
resources:
  any: { agent: address, with: { ip: 203.0.113.5, via: bgp } }
  web: { agent: "systemd:nginx", health: http }
groups: { pod: { members: [any, web] } }
clones: { pods: { of: pod } }`);

it.each(['disk hangs', 'port blocked'] as const)(
  'a node that is behind announces an anycast route only while its server answers: %s',
  (fault) => {
    const cluster = new Cluster({
      nodes: 3,
      resources,
      rules,
      change: (it) => ({ ...it, bgp }),
    }).start();
    const host = cluster.host(1);
    const useAfter = (ms: number) => {
      cluster.run(ms);
      return host.ports.of(SpeakerHost).plan?.routes[0]?.use;
    };
    grayFaults[fault](cluster.simulation, host);
    expect(useAfter(8000)).toBe('announce');
    host.ports.of(HealthHost).hang();
    expect(useAfter(3000)).toBe('withhold');
    host.ports.of(HealthHost).resume();
    expect(useAfter(3000)).toBe('announce');
  },
);
