import { expect, it } from 'vitest';
import { changeLines } from '../../../src/features/volumes/cli/change-lines.ts';
import { DB, siteOf, WWW } from './volume-world.ts';

it.each([
  [{}, { replicate: [DB] }, [/restart once, after \/srv\/db has/, /without encryption/]],
  [{ replicate: [DB] }, { replicate: [DB, WWW] }, [/restart once, after \/srv\/www has/]],
  [{ replicate: [DB] }, {}, [/\/srv\/db will no longer be replicated.* restart once/]],
  [{ replicate: [DB] }, { replicate: { paths: [DB], size: '5GB' } }, []],
])('says what follows from %j to %j', (before, after, lines) => {
  expect(changeLines(siteOf(before), siteOf(after))).toEqual(
    lines.map((it) => expect.stringMatching(it)),
  );
});
