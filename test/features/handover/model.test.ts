import { expect, it } from 'vitest';
import { isBusy } from '../../../src/features/handover/host/open-connections.ts';
import { handedAddresses } from '../../../src/features/handover/model/handed-addresses.ts';
import { quietMsOf } from '../../../src/features/handover/model/protocol.ts';
import { configOf } from '../../cli/support/status-fixture.ts';

const together = 'rules: [{ together: { dependent: ip, with: webs } }]';

it.each([
  ['groups: { site: { members: [ip, web], warm-standby: true } }', '', 'pass 30000 web'],
  [
    'groups: { site: { members: [ip, web], warm-standby: true, drain: 5min } }',
    '',
    'pass 300000 web',
  ],
  ['groups: { site: { members: [ip, web], warm-standby: true, drain: 0s } }', '', ''],
  ['groups: { site: { members: [ip, web], overlap: allowed } }', '', 'hold 2000 web'],
  [`clones: { webs: { of: web } }\n${together}`, '', 'pass 30000 web'],
  [`clones: { webs: { of: web, promotable: true } }\n${together}`, '', 'hold 2000 web'],
  ['rules: [{ together: { dependent: web, with: ip } }]', '', 'hold 2000 web'],
  ['rules: [{ order: { first: web, then: ip } }]', '', ''],
  ['', ', overlap: allowed', 'pass 30000'],
  ['', ', drain: 10s', 'pass 10000'],
  ['', ', overlap: allowed, keep-connections: true', ''],
  ['clones: { ips: { of: web } }', '', ''],
])('an address with "%s%s" moves by: %s', (rest, own, expected) => {
  const config = configOf(`cluster: demo
resources:
  ip: { agent: address, with: { ip: 10.9.0.1/16 }${own} }
  web: { agent: "ocf:pacemaker:Stateful" }
${rest}`);
  const found = [...handedAddresses(config).values()];
  expect(found.flatMap((it) => [it.mode, it.drainMs, ...it.servers]).join(' ')).toBe(expected);
});

it('a farm has its own limit', () => {
  const config = configOf(`cluster: demo
farms:
  shop: { on: [alpha, bravo], listen: ["10.9.0.1/16:80"], to: ["10.9.0.2:80"], drain: 10s }`);
  expect([...handedAddresses(config).values()]).toMatchObject([{ mode: 'pass', drainMs: 10_000 }]);
});

it.each([
  ['has got its answer a while ago', '0 0', 'lastsnd:900 lastrcv:904', false],
  ['has never said anything', '0 0', 'lastsnd:900 lastrcv:900', false],
  ['waits for a slow answer', '0 0', 'lastsnd:5000 lastrcv:900', true],
  ['has just got an answer', '0 0', 'lastrcv:4', true],
  ['reads slowly', '0 4096', 'lastsnd:900 lastrcv:904', true],
  ['is not read by the server', '80 0', 'lastsnd:900 lastrcv:900', true],
])('a client that %s', (_, queues, times, expected) => {
  const line = `ESTAB  ${queues}   10.9.0.1:80  10.9.0.7:4000 cubic rto:204 ${times} lastack:4`;
  expect(isBusy(line, quietMsOf(2000))).toBe(expected);
});

it('a longer drain waits for an answer that comes in bursts', () => {
  const line = 'ESTAB  0 0   10.9.0.1:80  10.9.0.7:4000 cubic lastsnd:900 lastrcv:9000 lastack:4';
  expect(isBusy(line, quietMsOf(15_000))).toBe(true);
  expect(quietMsOf(3_600_000)).toBe(5000);
});

it('an address without a drain of its own has that of its server', () => {
  const config = configOf(`cluster: demo
resources:
  ip: { agent: address, with: { ip: 10.9.0.1/16 } }
  web: { agent: "systemd:nginx", drain: 5s }
groups: { site: { members: [ip, web] } }`);
  expect([...handedAddresses(config).values()]).toMatchObject([{ drainMs: 5000 }]);
});
