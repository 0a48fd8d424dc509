import { afterEach, beforeEach, expect, test } from 'vitest';
import type { TrialState } from '../../src/model/fencing/watchdog-trial.ts';
import { TRIAL_LEVEL } from '../../src/model/levels.ts';
import type { MemberStatus } from '../../src/model/status.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';
import { member } from './support/status-fixture.ts';

let agent: FakeAgent;
let begun: number;
let after: { readonly member: Partial<MemberStatus>; readonly state: TrialState };
const measure = (...argv: readonly string[]): Promise<CommandEnd> =>
  runCommand(agent.socket, 'fence', 'test', '--measure', ...argv);

function become(over: Partial<MemberStatus>, level: number = TRIAL_LEVEL): void {
  const { facts } = agent.status;
  const bravo = member('bravo', { watchdogMs: 5000, ...over });
  const members = facts.members.map((item) => (item.node === 'bravo' ? bravo : item));
  agent.status = { ...agent.status, facts: { ...facts, members, level } };
}

beforeEach(async () => {
  agent = await FakeAgent.start();
  begun = 0;
  become({});
  after = { member: { incarnation: 99, watchdogResetMs: 6500 }, state: { phase: 'none' } };
  agent.refuse = (request) => {
    if (request.kind !== 'ask-host' || request.question.kind !== 'watchdog-trial') return undefined;
    if (request.question.beginFor !== undefined) begun += 1;
    become(after.member);
    const answer = { kind: 'watchdog-trial', state: after.state } as const;
    return { kind: 'host', node: request.node, answer, clock: undefined };
  };
});
afterEach(() => agent.stop());

test('a measurement says how long others wait from now on, and so does the status', async () => {
  const status = async (): Promise<string> =>
    (await runCommand(agent.socket, 'fence', 'status')).out;
  expect(await status()).toMatch(/bravo +5s +not measured +20s/);
  const { out, exitCode } = await measure('bravo', '--yes');
  expect(out).toContain('within 6500ms; other nodes wait 13s for it, instead of 20s');
  expect([exitCode, begun]).toEqual([0, 1]);
  expect(await status()).toMatch(/bravo +5s +6500ms +13s/);
});

test.each([
  { argv: ['bravo'], says: /not done without a confirmation: let the watchdog reset bravo/ },
  { argv: ['alpha', '--yes'], says: /alpha is this node/ },
  { argv: ['charlie', '--yes'], says: /charlie has no watchdog/ },
  { argv: ['brvo', '--yes'], says: /bravo/ },
  { argv: ['bravo', '--yes'], level: 14, says: /needs feature level 15/ },
])('no node is reset by $argv: $says', async ({ argv, level, says }) => {
  become({}, level);
  const { error, exitCode } = await measure(...argv);
  expect(error).toMatch(says);
  expect([exitCode === 0, begun]).toEqual([false, 0]);
});

test.each([
  [{}, { phase: 'called-off', reason: 'the node lost its lease' }, /called off: the node lost/],
  [{ incarnation: 99 }, { phase: 'none' }, /back without a measurement/],
  [{ presence: 'down' }, { phase: 'running' }, /has not come back from a reset within 1s/],
] as const)('a measurement without a result fails: %j, %j', async (changed, state, says) => {
  after = { member: changed, state };
  const { error, exitCode } = await measure('bravo', '--yes', '--wait=1s');
  expect(error).toMatch(says);
  expect(exitCode).not.toBe(0);
});
