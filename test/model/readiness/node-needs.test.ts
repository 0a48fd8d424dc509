import { describe, expect, test } from 'vitest';
import { nodeId, resourceId } from '../../../src/model/ids.ts';
import { attributeOf, lacksIn } from '../../../src/model/readiness/lacks.ts';
import { type NodeFacts, needsOn } from '../../../src/model/readiness/node-needs.ts';
import { configOf } from '../../cli/support/status-fixture.ts';

function needs(text: string, node = 'alpha', more: Partial<NodeFacts> = {}): readonly string[] {
  const facts = { node: nodeId(node), attributes: {}, listening: [], wallMs: 0, ...more };
  return needsOn(configOf(`cluster: shop\n${text}`), facts).map(
    ({ resource, kind, what, sharedWith }) =>
      [resource, kind, what, ...(sharedWith ?? [])].join(' '),
  );
}

const app = 'app: { agent: process, with: { command: bin/app -v, directory: /srv/app } }';
const disk =
  'disk: { agent: "ocf:heartbeat:Filesystem", with: { device: /dev/sdb1, directory: /srv, fstype: ext4 } }';
const ip = 'ip: { agent: address, with: { ip: 192.0.2.9 } }';
const web = 'web: { agent: "systemd:nginx" }';

describe('a node needs', () => {
  test('agents, units, programs, paths and networks', () => {
    const db =
      'db: { agent: "ocf:heartbeat:pgsql", with: { pgctl: /usr/lib/postgresql/15/bin/pg_ctl, pgdata: /var/lib/db } }';
    expect(needs(`resources: { ${app}, ${db}, ${ip}, ${web} }`)).toEqual([
      'app program /srv/app/bin/app',
      'app directory /srv/app',
      'db agent ocf:heartbeat:pgsql',
      'db program /usr/lib/postgresql/15/bin/pg_ctl',
      'db file /var/lib/db',
      'ip address 192.0.2.9',
      'web unit nginx.service',
    ]);
  });

  test('no path on a file system that a resource mounts', () => {
    expect(needs(`resources: { ${app}, ${disk} }`)).toEqual([
      'disk agent ocf:heartbeat:Filesystem',
      'disk disk /dev/sdb1',
    ]);
  });

  test('no path or device that an earlier resource may bring, which an address does not', () => {
    const resources = `resources: { ${app}, ${ip}, volumes: { agent: "lsb:volumes" } }`;
    const ofApp = (members: string) =>
      needs(`${resources}\ngroups: { site: { members: [${members}] } }`).filter((line) =>
        line.startsWith('app'),
      );
    expect(ofApp('volumes, ip, app')).toEqual([]);
    expect(ofApp('ip, app, volumes')).toHaveLength(2);
  });

  test('the ports of farms, and those that a resource uses elsewhere', () => {
    const farm =
      'farms: { shop: { listen: [192.0.2.101/24:80], on: [alpha, bravo], to: [192.0.2.1:8080] } }';
    const listening = [{ resource: resourceId('web'), addresses: ['0.0.0.0:80'] }];
    expect(needs(`resources: { ${web} }\n${farm}`, 'alpha', { listening })).toEqual(
      expect.arrayContaining([
        'shop-balancer program haproxy',
        'shop-balancer port 192.0.2.101:80 shop-balancer',
        'web port 0.0.0.0:80 web nginx.service nginx.socket',
      ]),
    );
  });

  test('no port that only a resource holds which never runs beside it', () => {
    const rules = 'rules: [ { apart: { dependent: app, with: web } } ]';
    const listening = [{ resource: resourceId('app'), addresses: ['*:80'] }];
    expect(needs(`resources: { ${app}, ${web} }\n${rules}`, 'alpha', { listening })).toContain(
      'app port *:80 app web nginx.service nginx.socket',
    );
  });

  test.each([
    ['a witness', 'nodes: { bravo: { role: witness } }'],
    [
      'a rule',
      'rules: [ { only: { resource: web, nodes: [alpha] } }, { together: { dependent: ip, with: web } } ]',
    ],
    [
      'a rule for a member of the group',
      'groups: { site: { members: [ip, web] } }\nrules: [ { never: { resource: web, node: bravo } } ]',
    ],
    [
      'an attribute',
      'nodes: { bravo: { attributes: { site: west } } }\ngroups: { site: { members: [ip, web] } }\nrules: [ { never: { resource: site, when: site = west } } ]',
    ],
    [
      'no invitation',
      'options: { symmetric: false }\ngroups: { site: { members: [ip, web] } }\nrules: [ { prefer: { resource: site, node: alpha } } ]',
    ],
  ])('nothing for resources that %s keeps away', (_, more) => {
    const text = `resources: { ${ip}, ${web} }\n${more}`;
    expect([needs(text, 'alpha').length, needs(text, 'bravo').length]).toEqual([2, 0]);
  });
});

describe('the report of a node', () => {
  const lack = { resources: [resourceId('web')], text: 'there is no unit x', fix: 'install x' };

  test('stays small', () => {
    const text = attributeOf(Array.from({ length: 5000 }, () => lack)) ?? '';
    expect(text.length).toBeLessThan(16_100);
    expect(lacksIn({ 'not-ready': text })[0]).toEqual(lack);
  });

  test.each(['yes', '{}', '[null, 3]', '[{"resources":"web","text":"a","fix":"b"}]'])(
    'is not taken from an attribute %s of a user',
    (text) => {
      expect(lacksIn({ 'not-ready': text })).toEqual([]);
    },
  );
});

test('a node needs a server that waits for a check, and a warm standby where its address may not run', () => {
  const check = 'probe: { agent: check, with: { command: "true", attribute: http } }';
  const file = (isWarm: boolean, rule: string): string =>
    `resources: { ${ip}, ${web}, ${check} }\ngroups: { site: { members: [ip, web], warm-standby: ${isWarm} } }\nrules: [never: { resource: ip, ${rule} }]`;
  const unit = expect.stringMatching(/^web unit/);
  expect(needs(file(false, 'when: http != ok'))).toContainEqual(unit);
  expect(needs(file(true, 'node: alpha'))).toContainEqual(unit);
  expect(needs(file(false, 'node: alpha'))).not.toContainEqual(unit);
});
