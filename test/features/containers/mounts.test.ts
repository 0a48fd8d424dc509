import { describe, expect, test } from 'vitest';
import { readContainer } from '../../../src/features/containers/model/container.ts';
import {
  anonymousName,
  containerData,
  withNamedVolumes,
} from '../../../src/features/containers/model/mounts.ts';

type Texts = Readonly<Record<string, string>>;

const specOf = (given: Texts) => readContainer({ image: 'box', ...given }).spec;

describe('a container', () => {
  test.each<[Texts, readonly string[]]>([
    [{ volumes: 'data:/a /srv//x/./y/:/b:Z /c' }, ['data', '/srv/x/y', 'holdfast-db_c']],
    [{ volumes: 'data:/a:ro /srv:/b:ro,z /srv:/c:O' }, []],
    [{ volumes: '/dev/shm:/a /var/run/x:/b /srv/x.sock:/c /etc/localtime:/d /:/e' }, []],
    [{ volumes: '/development:/a /running:/b' }, ['/development', '/running']],
    [{ options: '-v a:/a --volume b:/b --volume=c:/c -v=d:/d -v/e:/e' }, [...'abcd', '/e']],
    [{ options: '--mount type=bind,src=/a,dst=/b --mount=source=c,target=/c' }, ['/a', 'c']],
    [{ options: '--mount=type=bind,src=/a,dst=/b,ro --mount=type=tmpfs,dst=/c --tmpfs=/d' }, []],
    [{ options: '--mount=type=volume,dst=/a --label /b' }, ['holdfast-db_a']],
  ])('with %j writes to %j', (given, names) => {
    const uses = containerData('db', specOf(given), []);
    expect(uses.filter(({ isWritten }) => isWritten).map(({ name }) => name)).toEqual(names);
  });

  test('writes to those volumes of its image in whose place nothing is mounted', () => {
    const spec = specOf({ volumes: 'a:/a/:ro b:/b:ro', options: '--tmpfs=/c:size=1m' });
    const uses = containerData('db', spec, ['/a', '/b/data/', '/c']);
    expect(uses.filter(({ isWritten }) => isWritten)).toEqual([
      { name: 'holdfast-db_b_data', isWritten: true, isAnonymous: true },
    ]);
  });

  test('runs with a name for each anonymous volume', () => {
    const spec = specOf({ volumes: '/a x:/x', options: '--init -v /b --mount=type=volume,dst=/c' });
    expect(withNamedVolumes('db', spec, ['/d'])).toEqual({
      volumes: ['holdfast-db_a:/a', 'x:/x', 'holdfast-db_d:/d'],
      options: [
        '--init',
        '-v',
        'holdfast-db_b:/b',
        '--mount=type=volume,dst=/c,source=holdfast-db_c',
      ],
    });
  });

  test('shares no anonymous volume with another container or path', () => {
    const pairs = [
      ['a', '/b/c'],
      ['a_b', '/c'],
      ['a', '/b_c'],
      ['a', '/b c'],
      ['a:0', '/é'],
    ] as const;
    const names = pairs.map(([owner, path]) => anonymousName(owner, path));
    expect(new Set(names).size).toBe(pairs.length);
    for (const name of names) expect(name).toMatch(/^[a-z][\w.-]*$/);
  });
});
