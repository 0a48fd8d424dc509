import { expect, it } from 'vitest';
import { seenStatus } from '../../../src/api/view/seen-status.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { primitiveOf, resourceId } from '../../../src/model/ids.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { goodAgents } from '../operation-script.ts';
import { Cluster, statusOf } from '../support/cluster.ts';

/** The server of a pair has failed on one node until the cluster waits, and is repaired now. */
function repaired(index: number, isAlone: boolean, settings = 'warm-standby: true') {
  const { resources } = configOf(`cluster: demo
resources:
  vip: { agent: address, with: { ip: 10.9.0.1/16 } }
  web: { agent: "systemd:nginx" }
groups:
  front: { members: [vip, web], overlap: allowed, ${settings} }
`);
  const cluster = new Cluster({ nodes: 2, resources }).start();
  const host = cluster.host(index);
  const { world } = cluster.simulation;
  const servers = () => world.running(index).filter((it) => primitiveOf(it) === 'web');
  if (isAlone) cluster.otherThan(host).powerOff();
  cluster.run(3000);
  host.quality = {
    ...goodAgents,
    broken: ({ action, agent }) =>
      action === 'start' && agent.kind === 'systemd' ? { exitCode: 1, reason: 'typo' } : undefined,
  };
  for (const server of servers()) world.kill(index, server, true);
  cluster.run(15_000);
  host.healAgents();
  expect(servers()).toEqual([]);
  return { cluster, host, servers };
}

it.each([
  [1, false],
  [0, true],
  [1, true],
])('a start by hand on node %i ends the wait after failures (alone: %s)', (index, isAlone) => {
  const { cluster, host, servers } = repaired(index, isAlone);
  expect(host.agent?.invitedUnits).toEqual(['nginx.service']);
  host.agent?.deliver({ kind: 'appeared', resource: resourceId('web') });
  cluster.run(500);
  expect(servers()).toHaveLength(1);
  expect(seenStatus(statusOf(cluster, host)).facts.failures).toEqual([]);
  expect(host.agent?.invitedUnits).toEqual([]);
});

it.each(['stop', 'standby'])('a %s by the user ends the invitation', (what) => {
  const { cluster, host } = repaired(1, false);
  cluster.configure(({ resources }) =>
    what === 'stop'
      ? {
          resources: resources.map((it) => ({
            ...it,
            meta: { ...it.meta, targetRole: 'stopped' },
          })),
        }
      : { nodes: { [host.id]: { ...defaultNode, standby: true } } },
  );
  cluster.run(500);
  expect(host.agent?.invitedUnits).toEqual([]);
});

it('a unit that runs on one node only is never invited', () => {
  expect(repaired(0, true, 'warm-standby: false').host.agent?.invitedUnits).toEqual([]);
});
