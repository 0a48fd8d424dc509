import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { apiError } from '../../../src/api/api-error.ts';
import type { JournalLine, JournalQuery } from '../../../src/api/host-questions.ts';
import type { ApiRequest, ApiResponse } from '../../../src/api/requests.ts';
import { followJournals } from '../../../src/cli/logs/follow-journals.ts';
import type { LineSource, NodeLine } from '../../../src/cli/logs/line-source.ts';
import { nodeId, resourceId } from '../../../src/model/ids.ts';
import { FakeAgent } from '../support/fake-agent.ts';
import { type CommandEnd, runCommand } from '../support/run-command.ts';
import { wallMs } from '../support/status-fixture.ts';

let agent: FakeAgent;
let journals: Readonly<Record<string, readonly JournalLine[]>>;
/** How far clocks are ahead. */
let ahead: Readonly<Record<string, number>>;

const run = (...argv: readonly string[]): Promise<CommandEnd> => runCommand(agent.socket, ...argv);

function line(atMs: number, text: string, priority = 6): JournalLine {
  return { atMs: wallMs + atMs, priority, source: 'holdfast', text };
}

/** Pages of two lines, so that reading goes on. */
function answer(request: ApiRequest): ApiResponse | undefined {
  if (request.kind !== 'ask-host' || request.question.kind !== 'journal') return undefined;
  const { node, question } = request;
  const lines = journals[node];
  if (lines === undefined) return apiError('unavailable', `no connection to ${node}`);
  const page = pageOf(lines, question.query);
  const aheadMs = ahead[node] ?? 0;
  const clock = node === 'alpha' ? undefined : { aheadMs, uncertainMs: 2 };
  return { kind: 'host', node, answer: { kind: 'journal', ...page }, clock };
}

function pageOf(lines: readonly JournalLine[], query: JournalQuery) {
  const { sinceMs, after, limit, priority } = query;
  const fitting = lines.filter(
    (item) => item.priority <= priority && item.atMs >= (sinceMs ?? Number.NEGATIVE_INFINITY),
  );
  if (sinceMs === undefined && after === undefined) {
    return { lines: fitting.slice(-limit), cursor: String(lines.length), isEnd: true };
  }
  const from = Number(after ?? 0);
  const end = from + 2;
  return { lines: fitting.slice(from, end), cursor: String(end), isEnd: end >= fitting.length };
}

beforeEach(async () => {
  agent = await FakeAgent.start();
  agent.refuse = answer;
  ahead = {};
  journals = {
    alpha: [line(1, 'a1'), line(4, 'a4'), line(5, 'a5')],
    bravo: [line(2, 'b2', 4), line(3, 'b3'), line(6, 'b6')],
    charlie: [],
  };
});
afterEach(() => agent.stop());

const texts = ({ out }: CommandEnd): readonly string[] =>
  out
    .trimEnd()
    .split('\n')
    .map((text) => text.split('  ').slice(1).join(' ').trim());

describe('holdfast logs', () => {
  test('merges the journals of all nodes by time, with the events of the cluster', async () => {
    agent.events = [
      {
        number: 1,
        index: 1,
        atMs: wallMs + 3,
        what: { kind: 'node-left', node: nodeId('charlie'), incarnation: 3 },
      },
    ];
    const wanted = ['alpha a1', 'bravo b2', 'bravo b3', 'alpha a4', 'alpha a5', 'bravo b6'];
    const event = 'cluster charlie left the cluster after stopping its resources';
    const all = await run('logs', '--since=2026-11-20T14:00:00Z');
    expect(
      texts(all)
        .filter((text) => text !== event)
        .map(squeeze),
    ).toEqual(wanted);
    expect(texts(all)).toContain(event);
    expect(texts(await run('logs', '--lines=2')).map(squeeze)).toEqual(['alpha a5', 'bravo b6']);
    expect(texts(await run('logs', '--priority=warning')).map(squeeze)).toEqual(['bravo b2']);
  });

  test('sorts an event that entered the log after a later one', async () => {
    const what = { kind: 'node-left', node: nodeId('charlie'), incarnation: 3 } as const;
    agent.events = [7, 0].map((ms, i) => ({
      number: i + 1,
      index: i + 1,
      atMs: wallMs + ms,
      what,
    }));
    const { lines } = JSON.parse((await run('logs', '--since=2026-11-20T14:00:00Z', '--json')).out);
    expect(lines.map(({ atMs }: NodeLine) => atMs - wallMs)).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
  });

  test('has of a resource only its own events, also on one node', async () => {
    const asked = (number: number, resource: string, node: string) => ({
      number,
      index: number,
      atMs: wallMs + number,
      what: {
        kind: 'asked',
        by: 'root',
        what: 'move',
        resource: resourceId(resource),
        node: nodeId(node),
      } as const,
    });
    agent.events = [asked(1, 'web', 'alpha'), asked(2, 'web', 'bravo'), asked(3, 'db', 'alpha')];
    const events = async (...words: readonly string[]): Promise<readonly string[]> =>
      texts(await run('logs', ...words)).filter((text) => text.startsWith('cluster'));
    expect(await events('web')).toHaveLength(2);
    expect(await events('--resource=web')).toEqual(await events('web'));
    expect(await events('web', '--node=alpha')).toEqual([expect.stringMatching(/web.*alpha/)]);
    expect((await run('logs', 'web', '--resource=db')).exitCode).toBe(64);
  });

  test('goes on without a node that is away, and names it', async () => {
    journals = { ...journals };
    Reflect.deleteProperty(journals, 'bravo');
    const end = await run('logs', '--json');
    expect(JSON.parse(end.out)).toMatchObject({
      lines: [{ text: 'a1' }, { text: 'a4' }, { text: 'a5' }],
      missing: { bravo: 'no connection to bravo' },
    });
    expect(end.exitCode).toBe(0);
  });

  test('puts the lines of a node whose clock is wrong where they belong', async () => {
    ahead = { bravo: 3_600_000 };
    journals = { ...journals, bravo: [line(3_600_002, 'b2')] };
    expect(texts(await run('logs', '--since=2026-11-20T13:00:00Z')).map(squeeze)).toEqual([
      ...['alpha a1', 'bravo b2', 'alpha a4', 'alpha a5'],
    ]);
  });

  test('refuses what nobody has', async () => {
    expect((await run('logs', '--node=mars')).exitCode).toBe(105);
    expect((await run('logs', '--resource=wbe')).error).toContain("did you mean 'web'?");
    const wrong = await run('logs', '--since=yesterday');
    expect(wrong.error.split('\n')[0]).toBe("holdfast: --since: 'yesterday' is not a time");
    expect([wrong.exitCode, (await run('logs', '--priority=loud')).exitCode]).toEqual([64, 64]);
  });

  const squeeze = (text: string): string => text.replace(/ +/g, ' ');
});

test('what several nodes say of one thing comes in its order, and a node that was away is asked again', async () => {
  const stop = new AbortController();
  const shown: string[] = [];
  const told: string[] = [];
  /** Each call gives the next answer; then nothing new comes. */
  const source = (node: string, answers: (readonly NodeLine[] | Error)[]): LineSource => ({
    node,
    newest: () => Promise.resolve([]),
    async *since() {},
    next: async () => {
      const next = answers.shift();
      if (next === undefined) await new Promise((resolve) => setTimeout(resolve, 50));
      if (next instanceof Error) throw next;
      return next ?? [];
    },
  });
  const at = (node: string, atMs: number): NodeLine => ({ ...line(atMs, `${node}${atMs}`), node });
  const { ClusterError } = await import('../../../src/client/cluster-error.ts');
  const away = new ClusterError('unavailable', 'no connection to b');
  const following = followJournals(
    [source('a', [[at('a', 2), at('a', 4)]]), source('b', [[at('b', 1), at('b', 3)], away, []])],
    new Set(),
    {
      show: ({ text }) => shown.push(text),
      report: (node, trouble) => told.push(`${node}: ${trouble ?? 'there'}`),
      signal: stop.signal,
    },
  );
  await expect.poll(() => told).toEqual(['b: no connection to b', 'b: there']);
  await expect.poll(() => shown).toEqual(['b1', 'a2', 'b3', 'a4']);
  stop.abort();
  await following;
});
