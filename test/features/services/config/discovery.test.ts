import { describe, expect, test } from 'vitest';
import { configChanges } from '../../../../src/model/config-file/config-changes.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';
import { readForCluster } from '../../../../src/model/config-file/read-for-cluster.ts';
import { writeConfig } from '../../../../src/model/config-file/write-config.ts';
import { configOf } from '../../../model/config-file/config-of-section.ts';

function faults(section: string): readonly string[] {
  const read = readConfig(`cluster: demo\n${section}`);
  return read.kind === 'valid'
    ? []
    : read.problems.map(({ path, message }) => `${path}: ${message}`);
}

describe('discovery in the file', () => {
  test('is off without its key, and an empty one has the defaults', () => {
    expect(configOf('').discovery).toBeUndefined();
    const usual = { listen: [], httpPort: 8500, dnsPort: 8600, domain: 'consul', page: true };
    expect(configOf('discovery: {}').discovery).toEqual(usual);
  });

  test('is read again as it was written', () => {
    const all = 'listen: [eth1], http-port: 80, dns-port: 53, domain: shop.example, page: false';
    for (const section of [
      'discovery: {}',
      'discovery: { etcd: {} }\ncoordination: { tls: {} }',
      `discovery: { etcd: { port: 2479, listen: [eth1], remote-writes: true, users: /users, tls: { certificate: /c, key: /k }, advertise: ['https://[2001:db8::1]:2479'] } }`,
      `discovery: { ${all}, tokens: /etc/holdfast/tokens }`,
    ]) {
      const config = configOf(section);
      expect(readConfig(writeConfig(config))).toEqual({ kind: 'valid', config });
    }
  });

  test('each mistake has one message', () => {
    expect(faults('discovery:')).toEqual(['discovery: has no value']);
    const wrong = 'listen: [192.0.2.300], dns-port: 8500, domain: Shop, tokens: tokens';
    expect(faults(`discovery: { ${wrong} }`)).toEqual([
      "discovery.listen.0: '192.0.2.300' is no IP address, network or device",
      'discovery.dns-port: 8500 is already the `http-port` of this service',
      "discovery.domain: 'Shop' is no domain",
      'discovery.tokens: must be the absolute path of a file',
    ]);
  });

  test('`etcd` has its own mistakes, and needs feature level 12', () => {
    const wrong = "port: 8500, users: users, tls: { key: /k }, advertise: ['http://alpha:2379']";
    expect(faults(`discovery: { etcd: { ${wrong} } }`).toSorted()).toEqual([
      "discovery.etcd.advertise.0: 'http://alpha:2379' must be https://HOST:PORT",
      'discovery.etcd.port: 8500 is already the `http-port` of this service',
      'discovery.etcd.tls: needs `certificate` and `key`',
      'discovery.etcd.users: must be the absolute path of a file',
    ]);
    expect(readForCluster('cluster: demo\ndiscovery: { etcd: {} }\n', { level: 11 })).toMatchObject(
      {
        problems: [{ message: 'needs feature level 12, and the cluster has level 11' }],
      },
    );
  });

  test('needs nodes that know it, and is a service in the list of changes', () => {
    const text = 'cluster: demo\ndiscovery: {}\n';
    expect(readForCluster(text, { level: 6 })).toMatchObject({
      kind: 'invalid',
      problems: [{ message: 'needs feature level 7, and the cluster has level 6' }],
    });
    expect(readForCluster(text, { level: 7 }).kind).toBe('valid');
    const changes = configChanges(configOf(''), configOf('discovery: {}'));
    expect(changes.added).toEqual([{ kind: 'service', name: 'discovery' }]);
  });
});
