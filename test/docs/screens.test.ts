import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { manualPages } from '../../build/package/installed-page.ts';
import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import { topFrame } from '../../src/cli/top/top-frame.ts';
import { firstState, withEvents } from '../../src/cli/top/top-state.ts';
import { placementsOf } from '../../src/core/scheduler/explain-placement.ts';
import { schedule } from '../../src/core/scheduler/schedule.ts';
import type { ClusterState } from '../../src/core/store/cluster-state.ts';
import { explain } from '../../src/explain/explain.ts';
import { DryRun } from '../../src/forecast/dry-run.ts';
import { askAll } from '../../src/forecast/question.ts';
import { StepLog } from '../../src/forecast/steps.ts';
import type { ClusterEvent } from '../../src/model/event.ts';
import { nodeId, type ResourceId } from '../../src/model/ids.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import { plainPaint } from '../../src/screen/paint.ts';
import { FakeAgent } from '../cli/support/fake-agent.ts';
import { healthyHost, way } from '../cli/support/host-fixture.ts';
import { runCommand } from '../cli/support/run-command.ts';
import { wallMs } from '../cli/support/status-fixture.ts';
import { configOf, nothing, runningState, savedFrom, siteText } from '../forecast/sample.ts';
import { situations } from './situations.ts';

const root = join(import.meta.dirname, '../..');
/**
 * A screen of a page: its size, the situation, the command, and what it shows. `| problems`: only its first lines, to the
 * first empty one. `| notes`: only those after the last empty one.
 *
 * The fake agent carries nothing out, so a command that waits for its effect takes a minute and fails: use `--dry-run`.
 */
const screenPattern =
  /<!-- screen (\d+)x(\d+) ([a-z-]+): (.+?)( \| problems| \| notes)? -->\n([\s\S]*?)<!-- end -->/g;
const pages = manualPages(root).filter((name) =>
  readFileSync(join(root, name), 'utf8').includes('<!-- screen'),
);

const names = ['alpha', 'bravo', 'charlie'];
/** Its rules put the resources where the status of `calm` has them. */
const calmText = `${siteText.replace('node: alpha', 'node: bravo')}  - prefer: { resource: backup, node: charlie, score: 200 }\n`;

let agent: FakeAgent;
let isAway = false;

beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.text = calmText;
  agent.config = configOf(calmText);
  agent.refuse = answer;
  vi.stubEnv('NO_COLOR', '1');
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await agent.stop();
});

/** At the newest feature level, so that previews show what a new cluster does. */
function calmState(): ClusterState {
  const state = runningState(calmText, names);
  const dryRun = new DryRun(state, wallMs - 3_400_000);
  for (const { node, version } of state.members())
    dryRun.apply({ kind: 'program', node, version, level: FEATURE_LEVEL });
  dryRun.apply({ kind: 'raise-level', level: FEATURE_LEVEL, by: 'root@alpha' });
  return state;
}

/** What needs the cluster's whole state is answered from one, as an agent does. */
function answer(request: ApiRequest): ApiResponse | undefined {
  const state = calmState();
  switch (request.kind) {
    case 'state':
      return { kind: 'state', state: savedFrom(state) };
    case 'ask-host': {
      const { node } = request;
      const [first, , ...others] = healthyHost(node).ways;
      const closed = way('alpha', 1, { stream: 'silent' });
      const isCut = node === 'bravo' && first !== undefined;
      const ways = isCut ? [first, closed, ...others] : healthyHost(node).ways;
      const clock = node === 'alpha' ? undefined : { aheadMs: 3, uncertainMs: 1 };
      const checkUp = healthyHost(node, { ways });
      return { kind: 'host', node, answer: { kind: 'check-up', checkUp }, clock };
    }
    case 'why':
      return why(state, request.resource);
    default:
      return undefined;
  }
}

/** As an agent finds it out; `away`: nobody is there to run anything. */
function why(state: ClusterState, resource: ResourceId): ApiResponse {
  const dryRun = new DryRun(state, wallMs);
  if (isAway) {
    askAll({ ...nothing, standby: names.map(nodeId) }, dryRun);
    settle(state, wallMs);
  }
  const snapshot = dryRun.input();
  const { config, status: facts } = snapshot;
  const placementsFor = placementsOf(snapshot);
  const input = { ...config, ...schedule(snapshot), facts, quorate: true };
  const explanation = explain({ ...input, placementsOf: placementsFor }, resource);
  return { kind: 'why', resource, explanation, placements: placementsFor(resource) };
}

/** `lost`: bravo has just been lost. Else alpha was, a minute ago, and what it ran has started elsewhere. */
function history(situation: string): readonly ClusterEvent[] {
  const isRecent = situation === 'lost';
  const node = isRecent ? 'bravo' : 'alpha';
  const state = runningState(siteText.replace('node: alpha', `node: ${node}`), names);
  const incarnation = state.member(nodeId(node))?.incarnation ?? 0;
  const lost = new DryRun(state, wallMs - (isRecent ? 3_000 : 60_000));
  lost.apply({ kind: 'lost', node: nodeId(node), incarnation });
  if (!isRecent) settle(state, wallMs - 59_480);
  return state.eventsAfter(0, 1000);
}

function settle(state: ClusterState, fromMs: number): void {
  for (let round = 1; round < 20; round += 1) {
    const dryRun = new DryRun(state, fromMs + round * 90);
    const plan = schedule(dryRun.input());
    if (!dryRun.hasNews(plan)) return;
    dryRun.doRound(plan, round, new StepLog());
  }
}

/** What a terminal of that size shows. */
async function screenOf(
  command: string,
  situation: string,
  columns: number,
  rows: number,
): Promise<string> {
  agent.status = (situations[situation] ?? situations.calm)?.() ?? agent.status;
  agent.events = [...history(situation)];
  isAway = situation === 'away';
  if (command.endsWith('--dry-run'))
    agent.status = { ...agent.status, facts: { ...agent.status.facts, level: FEATURE_LEVEL } };
  if (command === 'top') {
    const state = withEvents({ ...firstState, status: agent.status }, agent.events);
    return topFrame(state, { columns, rows }, plainPaint).join('\n');
  }
  const before = { isTTY: process.stdout.isTTY, columns: process.stdout.columns };
  Object.assign(process.stdout, { isTTY: true, columns });
  try {
    const { out, error } = await runCommand(agent.socket, ...command.split(' '));
    return `${out}${error}`.trimEnd();
  } finally {
    Object.assign(process.stdout, before);
  }
}

function partOf(lines: readonly string[], part: string): readonly string[] {
  if (part === '') return lines;
  if (part === ' | notes') return ['…', ...lines.slice(lines.lastIndexOf('') + 1)];
  return lines.slice(0, lines.indexOf(''));
}

test('there are pages with screens', () => {
  expect(pages).toContain('docs/reference/screens.md');
  expect(pages).toContain('docs/guides/troubleshooting.md');
});

test.each(pages)('%s shows what the commands print', async (name) => {
  const page = join(root, name);
  const text = readFileSync(page, 'utf8');
  let made = text;
  const tooLarge: string[] = [];
  for (const found of text.matchAll(screenPattern)) {
    const [whole, columns = '', rows = '', situation = '', command = '', part = ''] = found;
    expect([...Object.keys(situations), 'away']).toContain(situation);
    const screen = await screenOf(command, situation, Number(columns), Number(rows));
    const shown = partOf(screen.split('\n'), part);
    const lines = shown.map((line) => `    ${line}`.trimEnd());
    const long = lines.filter((line) => line.length - 4 > Number(columns));
    tooLarge.push(...long.map((line) => `${command}: ${line}`));
    if (lines.length > Number(rows)) tooLarge.push(`${command}: ${lines.length} lines`);
    const head = `<!-- screen ${columns}x${rows} ${situation}: ${command}${part} -->`;
    const typed = `    $ holdfast ${command}`;
    const block = `${head}\n\n${[typed, ...lines].join('\n')}\n\n<!-- end -->`;
    made = made.replace(whole, () => block);
  }
  if (process.env.HOLDFAST_REWRITE === '1') writeFileSync(page, made);
  expect(tooLarge).toEqual([]);
  expect(made).toBe(readFileSync(page, 'utf8'));
});
