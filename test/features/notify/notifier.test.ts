import { expect, test } from 'vitest';
import type { SeenFacts } from '../../../src/features/notify/host/node-watch.ts';
import { Notifier } from '../../../src/features/notify/host/notifier.ts';
import type { State } from '../../../src/features/notify/model/states.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { mayRunAlone } from '../../../src/model/lease/runs-alone.ts';

const usual: SeenFacts = {
  isHolder: false,
  isForeign: false,
  hasCarrier: true,
  passesChecks: true,
};

/** The states that a notifier enters when it sees these facts one after the other; the last ones remain. */
async function statesFor(
  first: State | undefined,
  seen: readonly Partial<SeenFacts>[],
  script: () => Promise<void> = async () => {},
): Promise<readonly State[]> {
  const entered: State[] = [];
  const { promise: isCalm, resolve } = Promise.withResolvers<void>();
  let looks = 0;
  const notifier: Notifier = new Notifier(
    {
      async facts() {
        looks += 1;
        await Promise.resolve();
        if (looks < seen.length + 3) notifier.look();
        else resolve();
        return { ...usual, ...(seen[looks - 1] ?? seen.at(-1)) };
      },
      enter(state) {
        entered.push(state);
        return script();
      },
      failed: (error) => expect.fail(String(error)),
    },
    first,
    { settleMs: 1, scriptWaitMs: 1 },
  );
  notifier.look();
  await isCalm;
  await notifier.end();
  return entered;
}

const holder = { isHolder: true };

test.each<[string, State | undefined, readonly Partial<SeenFacts>[], readonly State[]]>([
  ['a node starts as BACKUP', undefined, [{}], ['BACKUP']],
  ['only a BACKUP becomes MASTER', 'FAULT', [holder], ['BACKUP', 'MASTER']],
  ['no script runs before the checks have a result', undefined, [{ passesChecks: undefined }], []],
  ['an address that is back immediately is no change', 'MASTER', [{}, holder], []],
  [
    'a failed check is no FAULT while the address stays',
    'MASTER',
    [{ ...holder, passesChecks: false }],
    [],
  ],
  ['a failed check is a FAULT without the address', 'MASTER', [{ passesChecks: false }], ['FAULT']],
  ['a lost carrier is a FAULT', 'MASTER', [{ ...holder, hasCarrier: false }], ['FAULT']],
  ['a lost address does not wait for checks', 'MASTER', [{ passesChecks: undefined }], ['BACKUP']],
])('%s', async (_, first, seen, expected) => {
  expect(await statesFor(first, seen)).toEqual(expected);
});

test('a script that never ends does not hold up the next one', async () => {
  const never = (): Promise<void> => new Promise(() => {});
  expect(await statesFor(undefined, [holder], never)).toEqual(['BACKUP', 'MASTER']);
});

const cloneOf = (follows: string, more: string): ReturnType<typeof readConfig> =>
  readConfig(`cluster: a
resources:
  n: { agent: notify, with: { follows: "${follows}" } }
clones:
  ns: { of: n, ${more} }`);

test('a mistyped address is refused', () => {
  expect(cloneOf('192.0.2', '')).toMatchObject({ problems: [{ hint: 'such as 192.0.2.10' }] });
});

test.each([
  ['overlap: allowed', 16, true],
  ['overlap: allowed', 15, false],
  ['overlap: never', 16, false],
  ['overlap: allowed, unique: true', 16, false],
])('a node without a quorum starts a copy with %s at level %i: %s', (more, level, expected) => {
  const read = cloneOf('192.0.2.10', more);
  if (read.kind !== 'valid') throw new Error('the configuration is not valid');
  expect(mayRunAlone(instanceId('n:0'), read.config, level)).toBe(expected);
});

test('after a slow script of an earlier state those of the present one run again', async () => {
  const entered: State[] = [];
  const slow = Promise.withResolvers<void>();
  const notifier = new Notifier(
    {
      facts: async () => ({ ...usual, ...holder }),
      async enter(state) {
        entered.push(state);
        if (state === 'BACKUP') await slow.promise;
      },
      failed: (error) => expect.fail(String(error)),
    },
    undefined,
    { settleMs: 1, scriptWaitMs: 1 },
  );
  notifier.look();
  await expect.poll(() => entered).toEqual(['BACKUP', 'MASTER']);
  slow.resolve();
  await expect.poll(() => entered).toEqual(['BACKUP', 'MASTER', 'MASTER']);
  await notifier.end();
  expect(entered).toHaveLength(3);
});
