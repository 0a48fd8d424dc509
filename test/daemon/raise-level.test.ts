import { expect, test } from 'vitest';
import type { ApiRequest, ApiResponse } from '../../src/api/requests.ts';
import { raiseLevel } from '../../src/daemon/raise-level.ts';
import { readForCluster } from '../../src/model/config-file/read-for-cluster.ts';
import { writeConfig } from '../../src/model/config-file/write-config.ts';
import { isOptionWritten } from '../../src/model/written.ts';

const plain = 'cluster: c\nresources: { web: { agent: "systemd:web" } }';
const written = `cluster: c
options: { on-lease-lost: stop, detect: { min: 500ms } }
templates: { unit: { agent: "systemd:web", stop: { timeout: 1min } } }
resources: { web: { template: unit, start: { timeout: 60s } } }
groups: { site: { members: [web] } }
clones: { sites: { of: site } }`;

function read(text: string, level: number) {
  const result = readForCluster(text, { level });
  if (result.kind === 'invalid') throw new Error(JSON.stringify(result.problems));
  return result.config;
}

/** The changes that a cluster of level 17 is asked for. */
async function changesOf(source: string, nodeLevel = 18) {
  const changes: ApiRequest[] = [];
  const state = { level: 17, members: () => [{ level: nodeLevel }] as never };
  await raiseLevel({ kind: 'raise-level', by: 'me' }, state, async (request) => {
    if (request.kind === 'config')
      return { kind: 'config', isCurrent: true, version: 7, config: read(source, 17), source };
    changes.push(request);
    return { kind: 'done' } as ApiResponse;
  });
  return changes;
}

test.each(['onLeaseLost', 'detectMinMs'] as const)(
  '%s is written only if the file has it',
  (name) => {
    expect(isOptionWritten(read(plain, 18), name)).toBe(false);
    expect(isOptionWritten(read(written, 18), name)).toBe(true);
    const other = 'cluster: c\noptions: { profile: fast, on-lease-lost: demote }';
    expect(isOptionWritten(read(other, 18), name)).toBe(true);
  },
);

test('a generated text keeps written defaults', () => {
  expect(read(writeConfig(read(written, 18)), 18)).toEqual(read(written, 18));
});

test('below level 18 a text gives the configuration of older releases', () => {
  expect(JSON.stringify(read(written, 17))).not.toContain('writtenDefaults');
});

test('before the level is raised, the stored configuration becomes what its text gives afterwards', async () => {
  const [change, raise] = await changesOf(written);
  expect(change).toMatchObject({ kind: 'configure', source: written, ifVersion: 7 });
  expect(change).toHaveProperty('config', read(written, 18));
  expect(raise?.kind).toBe('raise-level');
});

test('nothing is stored without written defaults, or while a node has an older release', async () => {
  expect(await changesOf(plain)).toMatchObject([{ kind: 'raise-level' }]);
  expect(await changesOf(written, 17)).toMatchObject([{ kind: 'raise-level' }]);
});
