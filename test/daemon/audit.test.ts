import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { apiError } from '../../src/api/api-error.ts';
import type { ApiResponse } from '../../src/api/requests.ts';
import { Audit, mergedAudit } from '../../src/daemon/audit.ts';
import { AuditBook } from '../../src/daemon/audit-book.ts';
import { type NodeId, nodeId } from '../../src/model/ids.ts';
import type { AuditRecord } from '../../src/model/security/audit.ts';
import { auditText } from '../../src/model/security/audit-text.ts';
import { removeScratch } from '../remove-scratch.ts';

const [alpha, bravo, charlie] = ['alpha', 'bravo', 'charlie'].map((name) => nodeId(name));
if (alpha === undefined || bravo === undefined || charlie === undefined) throw new Error('names');

function record(atMs: number, over: Partial<AuditRecord> = {}): AuditRecord {
  const who = { node: alpha as NodeId, user: 'ann', uid: 1000, role: 'operate' as const };
  return { atMs, ...who, what: 'move web', command: undefined, outcome: 'changed', ...over };
}

describe('the audit book', () => {
  let directory: string;
  const troubles: string[] = [];
  const open = (): AuditBook => new AuditBook(directory, (reason) => troubles.push(reason));

  beforeEach(() => {
    directory = join(mkdtempSync(join(tmpdir(), 'holdfast-audit-')), 'audit');
    troubles.length = 0;
  });
  afterEach(() => rmSync(join(directory, '..'), { recursive: true, force: true }));

  test('gives what was written, also to the next process, and survives a line cut off', async () => {
    const book = open();
    book.write(record(1));
    book.write(record(2, { outcome: 'refused', text: 'no' }));
    await book.settled();
    appendFileSync(join(directory, 'changed'), '{"atMs":3,"no');
    expect(await open().newest(10)).toEqual([
      record(1),
      record(2, { outcome: 'refused', text: 'no' }),
    ]);
    expect(await open().newest(1)).toHaveLength(1);
    expect(statSync(join(directory, 'changed')).mode & 0o777).toBe(0o600);
  });

  test('a flood of refusals is bounded and pushes out no change', async () => {
    const book = open();
    book.write(record(1));
    const what = 'x'.repeat(20_000);
    for (let i = 0; i < 200; i += 1) book.write(record(2 + i, { outcome: 'refused', what }));
    await book.settled();
    const bytes = readdirSync(directory).map((name) => statSync(join(directory, name)).size);
    expect(Math.max(...bytes)).toBeLessThan(1_100_000);
    expect((await book.newest(10_000))[0]).toEqual(record(1));
    expect(troubles).toEqual([]);
  });

  test('a disk that takes nothing is told of once', async () => {
    appendFileSync(directory, 'a file where the directory should be');
    const book = open();
    book.write(record(1));
    book.write(record(2));
    await book.settled();
    expect(troubles).toHaveLength(1);
  });
});

test('a newcomer is written down with its address, the name it wants and why it was refused', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-audit-'));
  const audit = new Audit(alpha, new AuditBook(directory, () => {}));
  const wish = { host: '10.0.0.2', node: bravo, what: 'join with token 12ab' };
  audit.join({ ...wish, refusal: 'the join token has expired' });
  audit.join({ ...wish, index: 7 });
  audit.join({
    ...wish,
    node: undefined,
    what: 'join',
    refusal: 'it disconnected without a request',
  });
  const records = await audit.newest(10);
  removeScratch(directory);
  expect(records.map((item) => auditText(item)).toSorted()).toEqual([
    'a stranger at 10.0.0.2: join: refused: it disconnected without a request',
    'bravo at 10.0.0.2: join with token 12ab: done',
    'bravo at 10.0.0.2: join with token 12ab: refused: the join token has expired',
  ]);
  expect(records.find(({ outcome }) => outcome === 'changed')).toMatchObject({
    node: alpha,
    user: 'bravo',
    role: 'newcomer',
    from: '10.0.0.2',
    index: 7,
  });
});

test('a password does not reach the file, whatever the caller has masked', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-audit-'));
  const book = new AuditBook(directory, () => {});
  const what = 'set app with.environment=DB_PASSWORD=hush1 with.command="curl -u ann:hush2 x"';
  new Audit(alpha, book).ordered({ by: 'ann', from: bravo, what });
  const [written] = await book.newest(1);
  removeScratch(directory);
  expect(written?.what).toBe(
    'set app with.environment=DB_PASSWORD=*** with.command="curl -u ann:*** x"',
  );
});

test('the records of several nodes are one story, and a node that is silent is named', () => {
  const of = (node: NodeId, atMs: number): ApiResponse => {
    return { kind: 'audit', records: [record(atMs, { node })], silent: [] };
  };
  const silent = apiError('timeout', 'charlie does not answer');
  const answers = new Map([
    [alpha, of(alpha, 2)],
    [bravo, of(bravo, 1)],
    [charlie, silent],
  ]);
  expect(mergedAudit(answers, 5)).toMatchObject({
    records: [{ node: bravo }, { node: alpha }],
    silent: [charlie],
  });
});

test('a record is a sentence that says whose name is proven', () => {
  const refused = { outcome: 'refused', text: 'no quorum', leftOut: 3 } as const;
  expect(auditText(record(1))).toBe('ann: move web: done');
  expect(auditText(record(1, { uid: 0, user: 'root', behind: 'ann', command: 'a b' }))).toBe(
    'ann as root: move web (holdfast a b): done',
  );
  expect(auditText(record(1, { uid: undefined, ...refused }))).toBe(
    'ann?: move web: refused: no quorum; 3 more refused requests before it',
  );
});
