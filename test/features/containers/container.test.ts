import { describe, expect, test } from 'vitest';
import { readContainer, readPort } from '../../../src/features/containers/model/container.ts';
import { problemText } from '../../../src/model/config-file/config-problem.ts';
import { newerSettings } from '../../../src/model/config-file/newer-settings.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { needsOf } from '../../../src/model/readiness/needs.ts';
import { maskSecrets } from '../../../src/model/security/mask-secrets.ts';

function file(parameters: string): string {
  return `cluster: c\nresources:\n  web: { agent: container, with: { ${parameters} } }\n`;
}

describe('the parameters of a container', () => {
  test.each([
    ['ports: 80', "container needs the parameter 'image'"],
    ['image: "--privileged"', 'is not the name of an image'],
    ['image: a, volume: /a:/a', 'volumes'],
    ['image: a, environment: A=1', 'env.NAME'],
    ['image: a, pull: sometimes', 'must be missing, newer, always or never'],
    ['image: a, ports: "80, 443"', "'80,' is not a port"],
    ['image: a, ports: 80, network: host', 'have no effect with network: host'],
    ['image: a, volumes: "./www:/www"', 'is not a volume'],
    ['image: a, aliases: db', 'need a network with a name'],
    ['image: a, network: "container:db"', 'is not a network'],
    ['image: a, fall: 0', 'must be a whole number'],
    ['image: a, command: "sh -c \'a"', 'has a quote without end'],
    ['image: a, secret..: x', 'cannot name a file'],
    ['image: a, options: --cgroup-parent=/x', 'would not end with the lease'],
    ['image: a, options: --init --restart always', 'the cluster restarts'],
    ['image: a, options: --memory=1g', 'use the parameter memory'],
    ['image: a, options: --cpu-shares=2', 'systemd unit'],
    ['image: a, memory: 512', 'must be a size of at least 6m'],
    ['image: a, memory: 1x', "such as 512m or 1.5g, not '1x'"],
    ['image: a, cpus: 0', 'must be a number of processors'],
    ['image: a, cpus: 500m', 'must be a number of processors'],
    ['image: a, processes: -1', 'must be a whole number from 1'],
    ['image: a, options: init', "'init' is not an option"],
    ['image: a, options: -e A=1 B=2', "'B=2' is not an option"],
    ['image: a, options: --cap-add=NET_ADMIN NET_RAW', "'NET_RAW' is not an option"],
    ['image: a, options: --init --', "'--' is not an option"],
    ['image: a, command: "redis-server --requirepass secret://db"', 'cannot contain a secret'],
    ['image: a, options: "-e A=secret://db"', 'cannot contain a secret'],
    ['image: a, health: "redis-cli -a secret://db ping"', 'cannot contain a secret'],
    ['image: a, env.URL: "redis://:secret://db@cache"', 'must be the whole value'],
  ])('%s is refused', (parameters, words) => {
    const read = readConfig(file(parameters));
    expect(read.kind === 'invalid' ? read.problems.map(problemText) : []).toEqual([
      expect.stringContaining(words),
    ]);
  });

  test.each([
    ['80', '80:80/tcp'],
    ['8080:80', '8080:80/tcp'],
    ['192.0.2.1:53:5353/udp', '192.0.2.1:53:5353/udp'],
    ['[2001:db8::1]:80:80', '[2001:db8::1]:80:80/tcp'],
    ['9000-9010', '9000-9010:9000-9010/tcp'],
    ['192.0.2.1:80', undefined],
    ['192.0.2:80:80', undefined],
    ['1:2:3', undefined],
    ['0', undefined],
    ['65536', undefined],
    ['80-90:80', undefined],
  ])('the port %s is %s', (text, expected) => {
    expect(readPort(text)?.text).toBe(expected);
  });

  test.each([
    [{ memory: '512m' }, '--memory=536870912'],
    [{ memory: '1.5GB' }, '--memory=1610612736'],
    [{ memory: '64MiB' }, '--memory=67108864'],
    [{ memory: '8000000' }, '--memory=8000000'],
    [{ cpus: '.5' }, '--cpus=0.5'],
    [{ processes: '100' }, '--pids-limit=100'],
  ])('the limit %o is %s', (limit, option) => {
    expect(readContainer({ image: 'a', ...limit }).spec.limits).toMatchObject([{ option }]);
  });

  test('need all nodes at the level that knows them', () => {
    expect(newerSettings(file('image: a'), { level: 11 })).toHaveLength(1);
    expect(newerSettings(file('image: a'), { level: 12 })).toEqual([]);
    expect(newerSettings(file('image: a, memory: 1g, cpus: 1'), { level: 14 })).toHaveLength(2);
  });

  test('hide passwords from those who may not know them', () => {
    const parameters = { 'env.DB_PASSWORD': 'a', 'secret.db': 'b', 'env.TZ': 'UTC' };
    expect(Object.values(maskSecrets({ parameters }, () => '*').parameters)).toEqual([
      '*',
      '*',
      'UTC',
    ]);
  });

  test('say what a node needs', () => {
    const parameters = {
      image: 'a',
      volumes: '/srv/a:/a data:/data /tmp',
      ports: '8080:80 53/udp',
    };
    const needs = needsOf({ id: resourceId('web'), agent: { kind: 'container' }, parameters });
    expect(needs.map(({ kind, what }) => `${kind} ${what}`)).toEqual([
      'program podman',
      'image a',
      'program conntrack',
      'file /srv/a',
      'port 0.0.0.0:8080',
    ]);
  });
});
