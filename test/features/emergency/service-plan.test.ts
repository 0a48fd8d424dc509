import { describe, expect, test } from 'vitest';
import {
  obstacleOf,
  serviceOf,
  sharedMembers,
  unwantedOn,
} from '../../../src/features/emergency/model/service-plan.ts';
import { nodeId, resourceId } from '../../../src/model/ids.ts';
import { configOf } from '../../cli/support/status-fixture.ts';

const config = configOf(`cluster: demo
nodes: { bravo: { standby: true } }
resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } }
  web: { agent: "systemd:nginx" }
  db: { agent: "systemd:mariadb" }
  db-ip: { agent: address, with: { ip: 192.0.2.11/24 } }
  mail: { agent: "systemd:postfix" }
  front-ip: { agent: address, with: { ip: 192.0.2.12/24 } }
  proxy: { agent: "systemd:haproxy" }
  job: { agent: process, with: { command: "sleep 1" } }
  routed: { agent: address, with: { ip: 192.0.2.13, via: program, program: /bin/true } }
groups:
  site: { members: [ip, web] }
  front: { members: [front-ip, proxy], warm-standby: true }
rules:
  - order: { first: db, then: site }
  - order: { first: db, then: mail }
  - order: { first: job, then: site, optional: true }
  - together: { dependent: db-ip, with: db }
`);

const idsOf = (name: string): readonly string[] => serviceOf(config, name).map(({ id }) => id);

describe('the service of run-here', () => {
  test.each(['site', 'ip', 'web', 'nginx', 'nginx.service'])(
    '%s means the group, after what it needs',
    (name) => {
      expect(idsOf(name).filter((id) => id !== 'db-ip')).toEqual(['db', 'ip', 'web']);
    },
  );

  test('has the addresses that follow it, but no other dependent', () => {
    expect(idsOf('db')).toEqual(['db', 'db-ip']);
  });

  test('starts the server of a warm standby before its address', () => {
    expect(idsOf('front')).toEqual(['proxy', 'front-ip']);
  });

  test('is empty for an unknown name', () => {
    expect(idsOf('apache2')).toEqual([]);
  });

  test.each([
    ['site', []],
    ['front', []],
    ['job', ['job is of the kind process']],
    ['routed', ['routed is routed via program']],
  ])('%s has the obstacles %j', (name, obstacles) => {
    expect(serviceOf(config, name).flatMap((it) => obstacleOf(config, it) ?? [])).toEqual(
      obstacles,
    );
  });

  test('shares members only with a service that runs', () => {
    const shared = (...running: string[]) =>
      sharedMembers(config, serviceOf(config, 'site'), running.map(resourceId)).map(({ id }) => id);
    expect(shared('db', 'web')).toEqual([]);
    expect(shared('db', 'web', 'mail')).toEqual(['db', 'db-ip']);
  });

  test('is not wanted on a node in standby', () => {
    const service = serviceOf(config, 'db');
    expect(unwantedOn(config, service, nodeId('alpha'))).toEqual([]);
    expect(unwantedOn(config, service, nodeId('bravo'))).toEqual(['db', 'db-ip']);
  });
});
