import { describe, expect, test } from 'vitest';
import {
  passagesOf,
  rulesIn,
  staleRules,
} from '../../../src/features/containers/host/firewall-rules.ts';
import { staleFlow } from '../../../src/features/containers/host/udp-clients.ts';
import { readContainer } from '../../../src/features/containers/model/container.ts';

/** From iptables-save with netavark 1.4, without the rules that mark packets. */
const saved = `-A FORWARD -m comment --comment "netavark firewall plugin rules" -j NETAVARK_FORWARD
-A NETAVARK_FORWARD -s 10.89.0.0/24 -j ACCEPT
-A PREROUTING -m addrtype --dst-type LOCAL -j NETAVARK-HOSTPORT-DNAT
-A PREROUTING -p tcp -m tcp --dport 80 -j DNAT --to-destination 192.0.2.7:80
-A POSTROUTING -s 10.89.0.0/24 -j NETAVARK-6C02BEA31AC99
-A NETAVARK-DN-6C02BEA31AC99 -p tcp -m tcp --dport 80 -j DNAT --to-destination 10.89.0.2:80
-A NETAVARK-DN-6C02BEA31AC99 -p tcp -m tcp --dport 80 -j DNAT --to-destination 10.89.0.3:80
-A NETAVARK-DN-6C02BEA31AC99 -p udp -m udp --dport 9000:9001 -j DNAT --to-destination 10.89.0.3:9100-9101/9000
-A NETAVARK-DN-6C02BEA31AC99 -d 10.77.0.1/32 -p udp -m udp --dport 53 -j DNAT --to-destination 10.89.0.3:5353
-A NETAVARK-DN-6C02BEA31AC99 -d 10.77.0.9/32 -p udp -m udp --dport 53 -j DNAT --to-destination 10.89.0.30:53
-A NETAVARK-HOSTPORT-DNAT -p tcp -m tcp --dport 80 -m comment --comment "dnat name: six id: 5ab5" -j NETAVARK-DN-6C02BEA31AC99
`;
const own = ['10.89.0.3'];

describe('the rules of podman', () => {
  const names = (listing: string): readonly string[] =>
    passagesOf(rulesIn('iptables', listing), own).map(({ name }) => name);

  test('count only if packets can reach them', () => {
    const ports = ['port 80/tcp', 'port 9000-9001/udp', 'port 53/udp at 10.77.0.1'];
    expect(names(saved)).toEqual(['forwarded traffic', 'outgoing traffic', ...ports]);
    expect(names(saved.replace(/^-A (?:PREROUTING|FORWARD) .*\n/gm, ''))).toEqual([
      'outgoing traffic',
    ]);
  });

  test('are stale only if they lead the same port elsewhere; those of the administrator never are', () => {
    expect(staleRules(rulesIn('iptables', saved), own).map(({ text }) => text)).toEqual([
      '-p tcp -m tcp --dport 80 -j DNAT --to-destination 10.89.0.2:80',
    ]);
  });
});

describe('an entry of the connection tracking', () => {
  const { ports } = readContainer({
    image: 'a',
    ports: '53/udp 192.0.2.100:9000-9010:9000-9010/udp 80',
  }).spec;
  const client = '198.51.100.1';
  const host = '192.0.2.1';
  const ends = (from: string, to: string): string => {
    const [source, sourcePort] = from.split(':');
    const [target, port] = to.split(':');
    return `src=${source} dst=${target} sport=${sourcePort} dport=${port}`;
  };

  test.each([
    ['from before the rule', `${client}:7`, `${host}:53`, `${host}:53`, `${client}:7`, 'orig-dst'],
    [
      'of a former container',
      `${client}:7`,
      '192.0.2.100:53',
      '10.88.0.2:53',
      `${client}:7`,
      'orig-dst',
    ],
    [
      'in a range',
      `${client}:7`,
      '192.0.2.100:9010',
      '192.0.2.100:9010',
      `${client}:7`,
      'orig-dst',
    ],
    [
      'that a former container has begun',
      '10.88.0.2:53',
      `${client}:7`,
      `${client}:7`,
      `${host}:53`,
      'reply-dst',
    ],
    ['of this container', `${client}:7`, `${host}:53`, '10.88.0.3:53', `${client}:7`, undefined],
    [
      'of a question of this host',
      `${host}:7`,
      `${client}:53`,
      `${client}:53`,
      `${host}:7`,
      undefined,
    ],
    ['at another address', `${client}:7`, `${host}:9000`, `${host}:9000`, `${client}:7`, undefined],
    ['for a port of TCP', `${client}:7`, `${host}:80`, `${host}:80`, `${client}:7`, undefined],
  ])('%s', (_, from, to, answerFrom, answerTo, deletedBy) => {
    const line = `udp      17 29 ${ends(from, to)} [UNREPLIED] ${ends(answerFrom, answerTo)} mark=0 use=1`;
    const filter = staleFlow(line, { ports, addresses: ['10.88.0.3'] }, new Set([host]));
    expect(Object.keys(filter ?? {})[0]).toBe(deletedBy);
  });
});
