import { describe, expect, test } from 'vitest';
import {
  changeFarm,
  withBackEnd,
  withDrained,
  withoutBackEnd,
} from '../../../src/features/farms/config/edit-farm.ts';
import type { FarmConfig } from '../../../src/features/farms/model.ts';
import { configChanges } from '../../../src/model/config-file/config-changes.ts';
import {
  deleteResource,
  setResourceSwitch,
} from '../../../src/model/config-file/edits/edit-config.ts';
import { renameNode } from '../../../src/model/config-file/edits/rename-node.ts';
import {
  identityOf,
  plainFile,
  withSettings,
} from '../../../src/model/config-file/kept-settings.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { readForCluster } from '../../../src/model/config-file/read-for-cluster.ts';
import { temporarySettings } from '../../../src/model/config-file/temporary-settings.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';
import { configOf } from '../../model/config-file/config-of-section.ts';

const shop = `farms:
  shop:
    on: [alpha, bravo]
    listen: [192.0.2.101/24:80, 192.0.2.102/24:80] # in DNS
    to: [web, 192.0.2.14:8080]
`;

function faults(section: string): readonly string[] {
  const read = readConfig(`cluster: demo\n${section}`);
  return read.kind === 'valid'
    ? []
    : read.problems.map(
        ({ line, path, message, hint }) =>
          `${line} ${path}: ${message}${hint === undefined ? '' : ` (${hint})`}`,
      );
}

function farmIn(text: string): FarmConfig {
  const [farm] = configOf(text.replace('cluster: demo\n', '')).farms ?? [];
  if (farm === undefined) throw new Error('there is no farm');
  return farm;
}

describe('farms in the file', () => {
  test('a farm consists of ordinary resources: balancers, and addresses that follow them', () => {
    const { resources, rules } = configOf(shop);
    expect(resources.map(({ kind, id }) => `${kind} ${id}`)).toEqual([
      'clone shop',
      'primitive shop-192.0.2.101',
      'primitive shop-192.0.2.102',
    ]);
    expect(rules).toMatchObject([
      { kind: 'only', resource: 'shop', nodes: ['alpha', 'bravo'] },
      { kind: 'colocation', dependent: 'shop-192.0.2.101', primary: 'shop' },
      { kind: 'order', first: 'shop', then: 'shop-192.0.2.101' },
      { kind: 'colocation', dependent: 'shop-192.0.2.102', primary: 'shop' },
      { kind: 'order', first: 'shop', then: 'shop-192.0.2.102' },
      {
        kind: 'colocation',
        dependent: 'shop-192.0.2.102',
        primary: 'shop-192.0.2.101',
        score: -1000,
      },
    ]);
  });

  test('what is written is read again, without the parts of the farm', () => {
    const all = `${shop}    mode: http
    algorithm: roundrobin
    sticky: cookie
    check: { http: /health, host: shop.example, every: 500ms, fall: 3, rise: 1 }
    weights: { "192.0.2.14:8080": 3 }
    drained: ["192.0.2.14:8080"]
    drain: 1min
    page: /etc/holdfast/sorry.html
    tls: { certificate: /etc/ssl/shop.pem, port: 80 }
    client-address: off
    timeout: { connect: 200ms, answer: 1min, idle: 1d }
    connections: 500
rules: [{ never: { resource: shop-192.0.2.101, node: bravo } }]
`.replace('client-address: off', "client-address: 'off'");
    for (const section of [shop, all, shop.replace('[web, 192.0.2.14:8080]', 'web')]) {
      const config = configOf(section);
      const text = writeConfig(config);
      expect(readConfig(text)).toEqual({ kind: 'valid', config });
      expect(text).not.toContain('haproxy -W');
    }
  });

  test('each mistake has one message that says how to fix it', () => {
    expect(
      faults(`farms:
  shop:
    on: [alpha, alpha]
    listen: [192.0.2.101/24, "[2001:db8::1]:80"]
    to: [192.0.2.11, web1.example:8080, "192.0.2.12:8080"]
    mode: tcp
    sticky: cookie
    tls: { certificate: cert.pem }
`),
    ).toEqual([
      '4 farms.shop.on.1: alpha is listed twice',
      "5 farms.shop.listen.0: '192.0.2.101/24' is no IP address with a port (such as 192.0.2.101/24:80 or [2001:db8::101]/64:80)",
      '6 farms.shop.to.0: 192.0.2.11 needs its port (such as 192.0.2.11:8080)',
      "6 farms.shop.to.1: 'web1.example:8080' has a host name, which balancers do not look up (such as 192.0.2.11:8080 or [2001:db8::11]:8080)",
      '8 farms.shop.sticky: needs `mode: http` (`sticky: address` works for `mode: tcp`)',
      '9 farms.shop.tls: no address of `listen` has the port 443 (add it with the port 443 to `listen`, or set `tls: { port: … }`)',
      '9 farms.shop.tls.certificate: must be the absolute path of a file (letters, digits and `.,@%+=:~/-`)',
    ]);
    expect(faults('farms: { shop: { to: web } }')).toEqual([
      "2 farms.shop: needs the key 'on'",
      "2 farms.shop: needs the key 'listen'",
    ]);
  });

  test('settings of the table and of the check need what they are for', () => {
    const farm = (name: string, host: number, settings: string): string =>
      `  ${name}: { on: [alpha], listen: ["192.0.2.${host}:80"], to: web, ${settings} }\n`;
    const farms = [
      farm('a', 1, 'sticky: address, check: { http: /, https: / }'),
      farm('b', 2, 'sticky: address, check: { https: /, status: ok }'),
      farm('c', 3, 'sticky-for: 1h, check: { status: 200 }'),
      farm('d', 4, 'sticky: address, sticky-port: 7420, mode: udp'),
    ];
    expect(faults(`farms:\n${farms.join('')}`)).toEqual([
      '3 farms.a.check.https: cannot be combined with `http` (remove one of them)',
      '4 farms.b.sticky: the farm a uses the port 7410 too (set `sticky-port: 7421`)',
      '4 farms.b.check.status: is not an HTTP status (such as 200, 200-299 or "200, 401")',
      '5 farms.c.sticky-for: needs `sticky: address`',
      '5 farms.c.check.status: needs an HTTP check (remove it, or change `check`)',
      '6 farms.d.sticky: needs `mode: http` or `mode: tcp` (`algorithm: hash` works for `mode: udp`)',
    ]);
  });

  test('`sticky: address` is refused until all nodes know it', () => {
    const text = `cluster: demo\n${shop}    sticky: address\n`;
    expect(readForCluster(text, { level: 15 }).kind).not.toBe('valid');
    expect(readForCluster(text, { level: 16 }).kind).toBe('valid');
  });

  test('its parts cannot be changed as if they were written by hand', () => {
    const taken = `${shop}resources:
  shop-192.0.2.101: { with: { ip: 192.0.2.9 } }
  own: { agent: address, with: { ip: 192.0.2.7/24 } }
groups: { site: { members: [own, shop-192.0.2.102] } }
`;
    expect(faults(taken)).toEqual([
      "8 resources.shop-192.0.2.101: 'shop-192.0.2.101' belongs to the farm shop (change it under `farms: shop:`, or use another name)",
      "10 groups.site.members.1: 'shop-192.0.2.102' belongs to the farm shop and cannot be part of something else",
    ]);
  });

  test('two farms cannot have the same address', () => {
    const second = shop.replace('farms:\n  shop', '  mail').replaceAll(':80,', ':25,');
    expect(faults(shop + second)).toEqual([
      '9 farms.mail.listen: 192.0.2.101 is an address of the farm shop (to share it, set `own-addresses: false`)',
      '9 farms.mail.listen: 192.0.2.102 is an address of the farm shop (to share it, set `own-addresses: false`)',
    ]);
  });

  test('a farm without addresses of its own shares them, but no port', () => {
    const guest = (settings: string): string =>
      `${shop}  more: { on: [alpha], to: web, own-addresses: false, ${settings} }\n`;
    const names = configOf(guest('listen: ["192.0.2.101:25"]')).resources.map(({ id }) => id);
    expect(names.filter((id) => id.startsWith('more'))).toEqual(['more']);
    expect(configOf(guest('listen: ["192.0.2.101:80"], mode: udp')).farms).toHaveLength(2);
    expect(faults(guest('listen: ["192.0.2.101:80"]'))).toEqual([
      '7 farms.more.listen: the farm shop listens at TCP port 80 of 192.0.2.101 too',
    ]);
  });

  test('a cluster with nodes of an older version refuses it until the upgrade is finished', () => {
    const text = `cluster: demo\n${shop}`;
    expect(readForCluster(text, { level: 7 }).kind).toBe('valid');
    expect(readForCluster(text, { level: 6 })).toMatchObject({
      problems: [{ line: 3, message: 'needs feature level 7, and the cluster has level 6' }],
    });
  });

  test('a changed farm is one change, whatever follows from it', () => {
    const fresh = shop.replace('192.0.2.102', '192.0.2.103');
    const farm = { kind: 'farm', name: 'shop' };
    expect(configChanges(configOf(shop), configOf(fresh))).toEqual({
      added: [],
      changed: [farm],
      removed: [],
    });
    expect(configChanges(configOf(''), configOf(shop)).added).toEqual([farm]);
  });
});

describe('commands that change a farm', () => {
  const text = `cluster: demo\n${shop}`;

  test('add, drain and remove a back end, and keep the other lines', () => {
    const farm = farmIn(text);
    const more = changeFarm(text, farm, withBackEnd(farm, '192.0.2.15:8080', 3));
    expect(more).toBe(
      `${text.replace('[web, 192.0.2.14:8080]', '[web, 192.0.2.14:8080, 192.0.2.15:8080]')}    weights: { 192.0.2.15:8080: 3 }\n`,
    );
    const known = farmIn(more);
    const drained = changeFarm(more, known, withDrained(known, '192.0.2.15:8080', true));
    expect(farmIn(drained).drained).toEqual(['192.0.2.15:8080']);
    const last = farmIn(drained);
    expect(changeFarm(drained, last, withoutBackEnd(last, '192.0.2.15:8080'))).toBe(text);
  });

  test('a farm is stopped and deleted like the clone of its balancers', () => {
    const stopped = setResourceSwitch(text, 'shop', 'stopped', true);
    expect(stopped).toBe(`${text}    stopped: true\n`);
    expect(configOf(stopped.replace('cluster: demo\n', '')).resources).toMatchObject([
      { id: 'shop', meta: { targetRole: 'stopped' } },
      {},
      {},
    ]);
    const banned = `${text}rules:\n  - never: { resource: shop-192.0.2.101, node: bravo }\n`;
    expect(deleteResource(banned, 'shop').text).toBe('cluster: demo\n');
  });

  test('a drained back end stays drained when a file without that is applied', () => {
    const farm = farmIn(text);
    const drained = changeFarm(text, farm, withDrained(farm, '192.0.2.14:8080', true));
    const [setting, second] = temporarySettings(plainFile(drained), 0);
    expect(setting).toMatchObject({
      text: '192.0.2.14:8080 is drained in the farm shop',
      end: 'holdfast farm drain shop 192.0.2.14:8080 --undo',
    });
    expect(second).toBeUndefined();
    if (setting === undefined) return;
    const [kept] = temporarySettings(plainFile(withSettings(text, [setting])), 0);
    expect(kept && identityOf(kept)).toBe(identityOf(setting));
  });

  test('a node gets its new name in farms as well', () => {
    expect(farmIn(renameNode(text, 'bravo', 'delta')).on).toEqual(['alpha', 'delta']);
  });
});
