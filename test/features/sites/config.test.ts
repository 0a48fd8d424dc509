import { expect, test } from 'vitest';
import { ticketDoubts } from '../../../src/features/sites/cli/ticket-doubts.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { readForCluster } from '../../../src/model/config-file/read-for-cluster.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';
import { configOf } from '../../model/config-file/config-of-section.ts';

const text = `sites:
  demo: { at: [192.0.2.10, '[2001:db8::1]:7000'] }
  oslo: { at: [198.51.100.10] }
  third: { at: [203.0.113.5], arbiter: true }
tickets:
  shop: { failover: automatic, prefer: demo }
resources:
  ip: { agent: address, with: { ip: 192.0.2.100/24 } }
  db: { agent: 'systemd:db', stop: { timeout: 20s } }
  web: { agent: 'systemd:web', stop: { timeout: 5s } }
groups:
  back: { members: [ip, db] }
rules:
  - order: { first: back, then: web }
  - ticket: { name: shop, resource: back }
`;

function problems(changed: string): string {
  const read = readConfig(`cluster: demo\n${changed}`);
  return read.kind === 'valid' ? '' : read.problems.map(({ message }) => message).join('\n');
}

test('sites and tickets are written as they were read', () => {
  const config = configOf(text);
  expect(readConfig(writeConfig(config))).toEqual({ kind: 'valid', config });
});

test('a cluster with older nodes refuses them', () => {
  expect(readForCluster(`cluster: demo\n${text}`, { level: 11 }).kind).toBe('invalid');
  expect(readForCluster(`cluster: demo\n${text}`, { level: 12 }).kind).toBe('valid');
});

test.each([
  ['  demo: {', '  dmeo: {', 'must contain this cluster, demo'],
  ['{ at: [198.51.100.10] }', '[198.51.100.10]', 'must be a map'],
  ['198.51.100.10', 'oslo.example', 'is not an IP address'],
  [/ {2}third.*\n/, '', 'needs a third site'],
  [/ {2}oslo.*\n/, '', 'needs two clusters'],
  ['prefer: demo', 'prefer: third', "'third' is no cluster"],
  ['prefer: demo', 'data: [db]', 'db needs the ticket itself'],
  ['prefer: demo', 'data: [bd]', "there is no resource 'bd'"],
])('%s as %s is refused: %s', (right, wrong, message) => {
  expect(problems(text.replace(right, wrong))).toContain(message);
});

const fencing = `fencing:\n  devices:\n    pdu: { agent: fence_apc, nodes: [a, b] }\n`;

test.each([
  ["'systemd:db'", "'ocf:heartbeat:docker'", 'the Docker daemon runs the container'],
  ['[ip, db]', '[ip, db], overlap: allowed', 'overlap: allowed'],
  ['[ip, db]', '[ip, db], warm-standby: true', 'warm-standby'],
  ['[ip, db] }\n', `[ip, db], on-lease-lost: keep }\n${fencing}`, 'on-lease-lost: keep'],
  [
    'rules:',
    `options: { on-lease-lost: keep, takeover: fencing }\n${fencing}rules:`,
    'option on-lease-lost',
  ],
  ['resource: back', 'resource: back, on-loss: freeze', 'on-loss: freeze'],
  [
    /rules:[\s\S]*/,
    'clones:\n  webs: { of: web }\nrules:\n  - ticket: { name: shop, resource: webs }',
    'copies of a clone',
  ],
])('what outlives a ticket is refused, unless that is manual: %s as %s', (plain, lasting, why) => {
  const changed = text.replace(plain, lasting);
  expect(problems(changed)).toMatch(new RegExp(`would outlive the ticket, because .*${why}`));
  expect(problems(changed.replace('automatic', 'manual'))).not.toContain('outlive');
});

test('a change says how long a takeover takes and why, and that an old file stops a ticket', () => {
  const config = configOf(text);
  expect(ticketDoubts(undefined, config).lines.join()).toContain(
    'takes over after 53 s, because web and then db may need 25 s to stop',
  );
  expect(ticketDoubts(config, config).lines).toEqual([]);
  const limited = configOf(text.replace('prefer: demo', 'stop-within: 5s'));
  expect(ticketDoubts(config, limited).lines.join()).toContain('takes over after 33 s');
  const old = configOf(text.replace(/tickets:\n.*\n/, ''));
  const secondsWith = (watchdogMs?: number): number => {
    const { lines } = ticketDoubts(config, limited, [{ selfStopMs: 500, watchdogMs }]);
    return Number(/after (\d+) s/.exec(lines.join())?.[1]);
  };
  expect(secondsWith(5000) - secondsWith()).toBe(20);
  expect(ticketDoubts(config, old).lines.join()).toContain('its resources stop here');
});
