import { describe, expect, test } from 'vitest';
import { configChanges } from '../../../src/model/config-file/config-changes.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { readForCluster } from '../../../src/model/config-file/read-for-cluster.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';
import { configOf } from '../../model/config-file/config-of-section.ts';

function faults(section: string): readonly string[] {
  const read = readConfig(`cluster: demo\n${section}`);
  return read.kind === 'valid'
    ? []
    : read.problems.map(({ path, message, hint }) => `${path}: ${message} (${hint ?? ''})`);
}

describe('coordination in the file', () => {
  test('without the section there is no service, and an empty one has the defaults', () => {
    expect(configOf('').coordination).toBeUndefined();
    expect(configOf('coordination: {}').coordination).toMatchObject({
      listen: [],
      port: 2181,
      peerPort: 2888,
      sessionMinMs: 4000,
      sessionMaxMs: 40_000,
    });
  });

  test('what is written is read again', () => {
    for (const section of [
      'coordination: {}',
      `coordination:
  listen: [ 192.0.2.0/24, eth1 ]
  tls: { certificate: /etc/ssl/zk.pem, key: /etc/ssl/zk.key }
  nodes: [ alpha, bravo, charlie ]
  session: { min: 2s, max: 2min }
  super-user: /etc/holdfast/coordination-super
  sasl-users: /etc/holdfast/coordination-users`,
    ]) {
      const config = configOf(section);
      const text = writeConfig(config);
      expect(readConfig(text)).toEqual({ kind: 'valid', config });
    }
  });

  test('each mistake has one message that says how to fix it', () => {
    expect(faults('coordination:')).toEqual([
      'coordination: has no value (`coordination: {}` runs the service with its defaults)',
    ]);
    const wrong = `coordination:
  listen: [192.0.2.300]
  peer-port: 2181
  tls: { key: zk.key }
  session: { min: 1min }
  nodes: [alpha, alpha]`;
    expect(faults(wrong)).toEqual([
      "coordination.listen.0: '192.0.2.300' is no IP address, network or device (such as 192.0.2.1, 192.0.2.0/24 or eth1)",
      'coordination.peer-port: 2181 is already the `port` of this service ()',
      'coordination.tls: certificate and key belong together: add `certificate` ()',
      'coordination.tls.key: must be the absolute path of a file ()',
      'coordination.session: session.min ≤ session.max does not hold: 1min > 40s ()',
      'coordination.nodes.1: alpha is listed twice ()',
    ]);
  });

  test('a cluster with nodes of an older version refuses it until the upgrade is finished', () => {
    const text = 'cluster: demo\ncoordination: {}\n';
    expect(readForCluster(text, { level: 6 }).kind).toBe('valid');
    expect(readForCluster(text, { level: 5 })).toMatchObject({
      kind: 'invalid',
      problems: [
        {
          line: 2,
          message: 'needs feature level 6, and the cluster has level 5',
          hint: 'upgrade all nodes, then: holdfast cluster upgrade --finish',
        },
      ],
    });
  });

  test('switching it on or off is a change', () => {
    const off = configOf('');
    const on = configOf('coordination: {}');
    const part = [{ kind: 'service', name: 'coordination' }];
    expect(configChanges(off, on).added).toEqual(part);
    expect(configChanges(on, off).removed).toEqual(part);
  });
});
