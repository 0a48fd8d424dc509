import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { apiError } from '../../src/api/api-error.ts';
import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import { DryRun } from '../../src/forecast/dry-run.ts';
import { nodeId } from '../../src/model/ids.ts';
import type { KeptDecision } from '../../src/model/saved-state.ts';
import { decide, runningState, siteText, wallMs } from '../forecast/sample.ts';
import { removeScratch } from '../remove-scratch.ts';
import { FakeAgent } from './support/fake-agent.ts';
import { type CommandEnd, runCommand } from './support/run-command.ts';

/** What the leader decides when bravo, which runs the backup, is down. */
function afterLoss(): KeptDecision {
  const state = runningState(siteText, ['alpha', 'bravo', 'charlie']);
  const node = nodeId('bravo');
  const incarnation = state.member(node)?.incarnation ?? 0;
  const dryRun = new DryRun(state, wallMs);
  dryRun.apply({ kind: 'lost', node, incarnation });
  dryRun.apply({ kind: 'down', node, incarnation, proof: 'lease' });
  return JSON.parse(JSON.stringify(decide(state, 71))) as KeptDecision;
}

describe('decisions', () => {
  let agent: FakeAgent;
  let directory: string;
  const kept = afterLoss();

  const answer = (request: ApiRequest): ApiResponse | undefined => {
    if (request.kind === 'decisions') {
      const decisions = [70, 71].map((decision) => {
        return { decision, wallMs, actions: ['start backup on charlie'] };
      });
      return { kind: 'decisions', node: nodeId(request.here ? 'alpha' : 'bravo'), decisions };
    }
    if (request.kind !== 'decision') return undefined;
    if (request.decision !== 71) return apiError('not-found', 'that decision is not kept');
    return { kind: 'decision', packed: gzipSync(JSON.stringify(kept)).toString('base64') };
  };

  beforeEach(async () => {
    agent = await FakeAgent.start();
    agent.refuse = answer;
    directory = mkdtempSync(join(tmpdir(), 'holdfast-decision-'));
  });

  afterEach(async () => {
    await agent.stop();
    removeScratch(directory);
  });

  const run = (...argv: readonly string[]): Promise<CommandEnd> =>
    runCommand(agent.socket, ...argv);
  const runOffline = (...argv: readonly string[]): Promise<CommandEnd> =>
    runCommand(join(directory, 'no.sock'), ...argv);

  async function exported(): Promise<string> {
    const file = join(directory, 'decision-71.json');
    writeFileSync(file, (await run('decision', 'export', '71')).out);
    return file;
  }

  test('are listed with their numbers, times and first actions', async () => {
    const { out } = await run('decision', 'list', '--lines', '1');
    expect(out).toBe(
      'decision  time                  first actions\n' +
        '71        2026-11-20T14:00:00Z  start backup on charlie\n',
    );
    const json = JSON.parse((await run('decision', 'list', '--here', '--json')).out);
    expect(json).toMatchObject({ version: 1, node: 'alpha', decisions: [{}, { decision: 71 }] });
  });

  test('are shown with what was to be done, and why', async () => {
    const { out } = await run('decision', 'show', '71');
    expect(out).toContain('decision 71, 2026-11-20T14:00:00.071Z, by alpha of cluster demo');
    expect(out).toMatch(/now {8}start backup on \w+, because bravo is lost/);
  });

  test('leave the cluster in one file without secrets, and are decided alike elsewhere', async () => {
    const file = await exported();
    const again = await runOffline('replay', file);
    expect(again.exitCode).toBe(0);
    expect(again.out).toContain('makes the same decision (1 action)');
    const text = (await run('decision', 'export', '71')).out;
    expect(text).not.toContain('hunter2');
    expect(text).toContain('masked-');
    expect(JSON.parse(text)).toMatchObject({ kind: 'decision', decision: 71 });
  });

  test('are started from by simulate', async () => {
    const { out } = await runOffline('simulate', '--state', await exported(), '--fail', 'alpha');
    expect(out).toContain('NO QUORUM');
  });

  test('that are decided otherwise today are told apart, with exit code 1', async () => {
    const file = join(directory, 'other.json');
    const [first, ...others] = kept.plan.actions;
    const elsewhere = { ...first, id: 'start backup on alpha', node: 'alpha' };
    const assignments = kept.plan.assignments.map((item) =>
      item.instance === 'backup' ? { ...item, node: 'alpha' } : item,
    );
    const actions = [elsewhere, ...others];
    writeFileSync(file, JSON.stringify({ ...kept, plan: { ...kept.plan, actions, assignments } }));
    const { out, exitCode } = await runOffline('replay', file);
    const target = kept.plan.actions[0]?.node;
    expect(exitCode).toBe(1);
    expect(out).toContain('makes a different decision:');
    expect(out).toContain(`backup: recorded: on alpha, because`);
    expect(out).toContain('start backup on alpha: recorded: now; this version: not planned');
    expect(out).toContain(`start backup on ${target}: recorded: not planned; this version: now`);
    const json = JSON.parse((await runOffline('replay', file, '--json')).out);
    expect(json).toMatchObject({ version: 1, decision: 71, same: false });
    expect(json.differences).toHaveLength(3);
  });

  test.each([
    [['replay', '7'], 105, 'that decision is not kept'],
    [['decision', 'show', '/no/such/file'], 66, 'cannot be read'],
    [['decision', 'show'], 64, 'DECISION is missing'],
    [['decision', 'sho', '7'], 64, "no verb 'sho'"],
    [['decision', 'list', '--lines', '0'], 64, 'is not a whole number of at least 1'],
    [['replay', import.meta.filename], 65, 'it is not JSON'],
  ])('%j ends with %i', async (argv, exitCode, words) => {
    const end = await run(...argv);
    expect(end.error).toContain(words);
    expect(end.exitCode).toBe(exitCode);
  });

  test('a state without a decision is refused, and what to do with it is said', async () => {
    const file = join(directory, 'state.json');
    writeFileSync(file, JSON.stringify(kept.state));
    const end = await runOffline('replay', file);
    expect(end.error).toContain('is a state without a decision');
    expect(end.error).toContain(`holdfast simulate --state ${file}`);
    expect(end.exitCode).toBe(65);
  });

  test('a damaged file is called damaged, not a bug', async () => {
    const file = join(directory, 'damaged.json');
    writeFileSync(file, JSON.stringify({ ...kept, plan: { actions: [{}], assignments: [] } }));
    expect((await runOffline('decision', 'show', file)).exitCode).toBe(65);
    const state = { ...kept.state, image: { ...kept.state.image, config: { resources: [7] } } };
    writeFileSync(file, JSON.stringify({ ...kept, state }));
    const end = await runOffline('replay', file);
    expect(end.error).toContain('it is damaged or of another version');
    expect(end.exitCode).toBe(65);
  });

  test('without an agent a number is of no use', async () => {
    expect((await runOffline('replay', '71')).exitCode).toBe(69);
  });
});
