import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stuckRules } from '../../../src/model/config-file/checks/stuck-rules.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { configOf } from '../../cli/support/status-fixture.ts';

const root = join(import.meta.dirname, '../../..');
const nowMs = Date.UTC(2026, 5, 1);
const warm = 'groups: { site: { members: [ip, web], warm-standby: true } }';
const cold = 'groups: { site: { members: [ip, web] } }';
const cloned = 'clones: { probes: { of: probe } }';
const curl = 'command: "curl -f http://127.0.0.1/", attribute: http';
const never = (resource: string, when = 'http != ok'): string =>
  `never: { id: r, resource: ${resource}, when: "${when}" }`;

function found(
  layout: string,
  rules: string,
  check = curl,
  attributes: readonly string[] = [],
): readonly string[] {
  const config = configOf(`cluster: shop
resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } }
  web: { agent: "systemd:nginx" }
  probe: { agent: check, with: { ${check} } }
${layout}
rules: [${rules}]
`);
  return stuckRules(config, { nowMs, attributes }).map(({ message }) => message);
}

const stopsWeb = 'rule r stops web where probe fails';
const together = 'together: { dependent: web, with: ip }';

test.each([
  [`${warm}\n${cloned}`, never('site'), stopsWeb],
  [`${warm}\n${cloned}`, never('web', 'http = failed'), stopsWeb],
  [`${warm}\n${cloned}`, 'only: { id: r, resource: site, when: http = ok }', stopsWeb],
  [`${cold}\n${cloned}`, never('ip'), stopsWeb],
  [`${cold}\n${cloned}`, 'avoid: { id: r, resource: ip, when: http != ok }', stopsWeb],
  [cloned, `${never('ip')}, ${together}`, stopsWeb],
  [cloned, `${never('ip')}, order: { first: ip, then: web }`, stopsWeb],
  [`${warm}\n${cloned}`, never('probes'), 'also stops probe, which sets http'],
  ['groups: { site: { members: [ip, probe] } }', never('ip'), 'also stops probe'],
  [`${warm}\n${cloned}`, `${never('ip')}, order: { first: web, then: probes }`, 'also stops probe'],
  [warm, never('ip'), 'probe sets http only where it runs'],
  [`${warm}\n${cloned}`, never('ip', 'http != okay'), "'http != okay' can never be false"],
  [`${warm}\n${cloned}`, never('ip', 'htpp != ok'), 'while nothing sets htpp'],
  [cold, never('ip', 'date from 2026-01-01'), 'keeps ip off every node for good'],
  [cold, 'only: { resource: ip, when: date until 2026-01-01 }', 'can never be true'],
  [cold, 'only: { resource: ip, when: date in years=2025 }', 'can never be true'],
])('names a rule that keeps a resource stopped: %s with %s', (layout, rules, message) => {
  expect(found(layout, rules)).toEqual([expect.stringContaining(message)]);
});

test.each([
  [`${warm}\n${cloned}`, never('ip')],
  [`${cold}\n${cloned}`, 'prefer: { resource: ip, when: http = ok }'],
  [`${cold}\n${cloned}`, never('ip', 'undefined http')],
  [cloned, never('ip')],
  [cold, never('ip', 'undefined pingd or pingd < 1')],
  [cold, never('ip', 'date from 2026-01-01 until 2026-12-01')],
  [cold, never('ip', 'date from 2026-12-01')],
])('says nothing about %s with %s', (layout, rules) => {
  expect(found(layout, rules)).toEqual([]);
});

test('an attribute that nodes have needs no check', () => {
  expect(found(cold, never('ip', 'disk != ok'), curl, ['disk'])).toEqual([]);
});

test.each([
  ['killall -0 nginx', 1],
  ['systemctl is-active nginx.service', 1],
  ['curl -f http://192.0.2.10/', 1],
  ['/usr/local/bin/works', 1],
  ['ping -c1 192.0.2.1', 0],
  ['curl -f http://gateway/', 0],
  ['killall -0 haproxy', 0],
  ['test -e /run/allowed', 0],
])('the check `%s` of a group without a warm standby gives %i warnings', (command, count) => {
  const check = `command: "${command}", attribute: http`;
  expect(found(`${cold}\n${cloned}`, never('ip'), check)).toHaveLength(count);
});

test('names an order that lets a server wait for its own check', () => {
  const rule = 'order: { id: r, first: probes, then: ip }';
  const layout = `${warm}\n${cloned}`;
  expect(found(layout, rule, 'command: "curl http://localhost/"')).toEqual([
    expect.stringContaining(stopsWeb),
  ]);
  expect(found(layout, rule, 'command: "ping -c1 192.0.2.1"')).toEqual([]);
});

test.each(globSync('examples/**/*.yaml', { cwd: root }))('names no rule of %s', (path) => {
  const read = readConfig(readFileSync(join(root, path), 'utf8'));
  // Some files are for other programs.
  expect(read.kind === 'valid' ? stuckRules(read.config, { nowMs }) : []).toEqual([]);
});
