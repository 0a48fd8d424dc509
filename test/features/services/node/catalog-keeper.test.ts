import { beforeEach, describe, expect, it } from 'vitest';
import type { ApiResponse } from '../../../../src/api/requests.ts';
import { addMs } from '../../../../src/base/instant.ts';
import type { CurrentReads } from '../../../../src/core/node/log/current-reads.ts';
import { CatalogKeeper } from '../../../../src/features/services/node.ts';
import { instanceId } from '../../../../src/model/ids.ts';
import { FakeContext } from '../../../core/node/fake-context.ts';
import { alpha, beta } from '../../../core/store/store-world.ts';

let fake: FakeContext;
let keeper: CatalogKeeper;
/** Whether a leader confirms that the state is current. */
let isCurrent: boolean;
let questions: number;

beforeEach(() => {
  fake = new FakeContext();
  fake.world.join(alpha, beta);
  isCurrent = true;
  questions = 0;
  const reads = {
    ask: (done: (isCurrent: boolean) => void): void => {
      questions += 1;
      done(isCurrent);
    },
  };
  keeper = new CatalogKeeper(reads as unknown as CurrentReads);
});

function ask(after?: number): ApiResponse {
  let answer: ApiResponse | undefined;
  keeper.ask(
    after,
    (response) => {
      answer = response;
    },
    fake.context,
  );
  if (answer === undefined) throw new Error('there is no answer');
  return answer;
}

function version(): number {
  const answer = ask();
  if (answer.kind !== 'catalog') throw new Error(`it answers ${answer.kind}`);
  return answer.catalog?.version ?? 0;
}

describe('the catalog of a node', () => {
  it('is not given away before the state is current, and always after that', () => {
    isCurrent = false;
    expect(ask()).toMatchObject({ kind: 'error', code: 'unavailable' });
    isCurrent = true;
    expect(ask()).toMatchObject({ kind: 'catalog', catalog: { clusterId: 'cluster' } });
    isCurrent = false;
    expect(ask().kind).toBe('catalog');
    expect(questions).toBe(2);
  });

  it('is left out for a client that has it, and says for how long there is no leader', () => {
    const first = version();
    expect(ask(first)).toEqual({ kind: 'catalog', ageMs: 0 });
    fake.leader = undefined;
    fake.now = addMs(fake.now, 3000);
    expect(ask(first)).toEqual({ kind: 'catalog', ageMs: 3000 });
    expect(ask(first - 1)).toMatchObject({ ageMs: 3000, catalog: { version: first } });
  });

  it('has a new version only when its contents change, the index of the log entry', () => {
    const first = version();
    fake.world.start(instanceId('web'), alpha);
    expect(version()).toBe(first);
    fake.world.apply({ kind: 'lost', node: beta, incarnation: fake.world.incarnation(beta) });
    expect(version()).toBe(fake.state.index);
    const registration = { node: alpha, id: 'a', service: 'cart', port: 1, tags: [], meta: {} };
    const more = { weights: { passing: 1, warning: 1 }, checks: [] };
    const command = { kind: 'register', registration: { ...registration, ...more } };
    fake.world.apply({ kind: 'section', section: 'services', command, by: 'ann' });
    expect(version()).toBe(fake.state.index);
  });
});
