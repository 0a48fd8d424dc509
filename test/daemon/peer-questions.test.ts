import { beforeEach, describe, expect, test } from 'vitest';
import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import {
  type NodeQuestion,
  PeerQuestions,
  type QuestionMessage,
} from '../../src/daemon/peer-questions.ts';
import { type NodeId, nodeId } from '../../src/model/ids.ts';
import { member } from '../cli/support/status-fixture.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const old = nodeId('charlie');
const newcomer = nodeId('delta');

/** How far the clock of each host is ahead. */
const ahead: Readonly<Record<string, number>> = { alpha: 0, bravo: 5000 };
let wallMs: number;
let said: { readonly from: NodeId; readonly to: NodeId; readonly message: QuestionMessage }[];
let agents: Map<NodeId, PeerQuestions>;
let answer: (request: NodeQuestion) => Promise<ApiResponse>;

function agent(self: NodeId): PeerQuestions {
  return new PeerQuestions({
    self,
    member: (node) => {
      if (node === old) return member('charlie', { level: 1, version: '0.0.9' });
      if (node === newcomer) return { ...member('delta', { version: '' }), level: undefined };
      return node === alpha || node === bravo ? member(node, { level: 2 }) : undefined;
    },
    send: (to, message) => said.push({ from: self, to, message }) > 0,
    answer: (request) => answer(request),
    wallMs: () => wallMs + (ahead[self] ?? 0),
  });
}

beforeEach(() => {
  wallMs = 1_000_000;
  said = [];
  agents = new Map([alpha, bravo].map((node) => [node, agent(node)]));
  answer = async (request) => {
    if (request.kind !== 'ask-host') return { kind: 'audit', records: [], silent: [] };
    const text = { kind: 'report', text: 'well', next: undefined } as const;
    return { kind: 'host', node: request.node, answer: text, clock: undefined };
  };
});

function ask(node: NodeId, timeoutMs = 600_000): Promise<ApiResponse> {
  const question = { kind: 'report', part: 'status', sinceMs: 0, after: undefined } as const;
  const asked = agents.get(alpha)?.ask(node, { kind: 'ask-host', node, question }, timeoutMs);
  return asked ?? Promise.reject(new Error('no agent'));
}

/** Carries the next message; each way takes 10 ms. */
async function carry(): Promise<void> {
  await expect.poll(() => said.length).toBeGreaterThan(0);
  const next = said.shift();
  wallMs += 10;
  if (next !== undefined) agents.get(next.to)?.receive(next.from, next.message);
}

describe('a question to an agent', () => {
  test('is answered immediately by the node itself', async () => {
    expect(await ask(alpha)).toMatchObject({ kind: 'host', node: alpha, clock: undefined });
    expect(said).toEqual([]);
  });

  test('travels to another node; the answer tells how far its clock is ahead', async () => {
    const response = ask(bravo);
    await carry();
    await carry();
    expect(await response).toMatchObject({
      kind: 'host',
      node: bravo,
      answer: { text: 'well' },
      clock: { aheadMs: 5000, uncertainMs: 10 },
    });
  });

  test('is never sent to a program that would not know it, nor to nobody', async () => {
    expect(await ask(old)).toMatchObject({
      code: 'unavailable',
      hint: 'holdfast cluster upgrade --package FILE',
    });
    expect(await ask(newcomer)).toMatchObject({ message: 'delta has never joined' });
    expect(await ask(nodeId('mars'))).toMatchObject({ code: 'not-found' });
    expect(said).toEqual([]);
  });

  test('of a newer kind is not sent to a program that knows only the first ones', async () => {
    const question = { kind: 'applied', index: 7, waitMs: 0 } as const;
    const request = { kind: 'ask-host', node: bravo, question } as const;
    expect(await agents.get(alpha)?.ask(bravo, request, 1000)).toMatchObject({
      message: 'bravo has the older version 0.1.0, which does not support this request',
    });
    expect(said).toEqual([]);
  });

  test('ends with the connection, or when nobody answers', async () => {
    const broken = ask(bravo);
    agents.get(alpha)?.disconnected(bravo);
    expect(await broken).toMatchObject({ message: 'the connection to bravo was lost' });
    const late = await ask(bravo, 1);
    expect(late).toMatchObject({ code: 'timeout', message: 'bravo does not answer' });
  });

  test('is answered with the reason where the host cannot tell, and by nobody else', async () => {
    answer = () => Promise.reject(new Error('no journal'));
    const response = ask(bravo);
    await carry();
    await expect.poll(() => said.length).toBe(1);
    const [reply] = said;
    // An answer of a node that was not asked counts for nothing.
    if (reply !== undefined) agents.get(alpha)?.receive(old, reply.message);
    await carry();
    expect(await response).toMatchObject({ message: 'bravo cannot answer: no journal' });
  });

  test('of a kind with too many simultaneously is refused, and holds up no other kind', async () => {
    const quick = answer;
    answer = (request) => (request.kind === 'audit' ? quick(request) : new Promise(() => {}));
    for (let i = 0; i < 8; i += 1) void ask(alpha);
    expect(await ask(alpha)).toMatchObject({ message: 'alpha is busy with other requests' });
    const audit = await agents.get(alpha)?.ask(alpha, { kind: 'audit', limit: 5 }, 600_000);
    expect(audit).toMatchObject({ kind: 'audit' });
  });

  test.each<ApiRequest>([
    { kind: 'leave', by: 'x' },
    { kind: 'of a newer program' } as unknown as ApiRequest,
  ])('is no way to have any other request carried out: $kind', async (request) => {
    answer = () => Promise.reject(new Error('was asked'));
    agents.get(alpha)?.receive(bravo, { kind: 'question', id: 1, request });
    await expect
      .poll(() => said)
      .toMatchObject([
        { to: bravo, message: { id: 1, response: { kind: 'error', code: 'bad-request' } } },
      ]);
  });

  test('goes to several nodes simultaneously, and each has an answer', async () => {
    const all = agents
      .get(alpha)
      ?.askAll([alpha, bravo, old], { kind: 'audit', limit: 5 }, 600_000);
    await carry();
    await carry();
    const kinds = [...((await all) ?? [])].map(([node, response]) => [node, response.kind]);
    expect(kinds).toEqual([
      [alpha, 'audit'],
      [bravo, 'audit'],
      [old, 'error'],
    ]);
  });
});
