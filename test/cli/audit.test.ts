import { afterEach, beforeEach, expect, test } from 'vitest';
import { nodeId } from '../../src/model/ids.ts';
import type { AuditRecord } from '../../src/model/security/audit.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { runCommand } from './support/run-command.ts';

const atMs = Date.UTC(2026, 11, 18, 15, 4, 5, 67);
const common = { atMs, node: nodeId('alpha'), outcome: 'changed' } as const;
const records: readonly AuditRecord[] = [
  {
    ...common,
    user: 'root',
    uid: 0,
    behind: 'ann',
    role: 'admin',
    command: 'node standby alpha',
    what: 'change the configuration: node standby alpha',
  },
  {
    ...common,
    user: 'vera',
    uid: 1001,
    role: 'view',
    command: 'resource move web',
    what: 'move web',
    outcome: 'refused',
    text: 'this needs\u001b[2J more',
  },
];

let agent: FakeAgent;
beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.refuse = () => ({ kind: 'audit', records, silent: [] });
});
afterEach(() => agent.stop());

test('a line says when, where, who in which role, what, and why not', async () => {
  const { out } = await runCommand(agent.socket, 'audit');
  expect(out).not.toContain('\u001b');
  expect(out.split('\n')).toEqual([
    '2026-12-18T15:04:05.067Z  alpha  ann as root (admin): change the configuration: node standby alpha',
    expect.stringMatching(
      /^2026-12-18T15:04:05.067Z {2}alpha {2}vera \(view\): move web refused: this needs.+ more {2}\[holdfast resource move web\]$/,
    ),
    '',
  ]);
});

test('whose it is and what was refused can be chosen, also what root did for somebody', async () => {
  const ofAnn = await runCommand(agent.socket, 'audit', '--user', 'ann', '--json');
  expect(JSON.parse(ofAnn.out)).toMatchObject({ records: [{ behind: 'ann' }] });
  const refused = await runCommand(agent.socket, 'audit', '--refused', '--json');
  expect(JSON.parse(refused.out)).toMatchObject({ records: [{ user: 'vera' }] });
});
