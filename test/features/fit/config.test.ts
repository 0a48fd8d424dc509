import { describe, expect, test } from 'vitest';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';

function shop(fit: string, agent = 'ocf:heartbeat:pgsql'): string {
  return `cluster: shop
resources:
  postgres: { agent: "${agent}" }
clones:
  database: { of: postgres, promotable: true, fit: ${fit} }
`;
}

function problemsOf(text: string): readonly string[] {
  const read = readConfig(text);
  if (read.kind === 'valid') return [];
  return read.problems.map(({ path, message, hint }) => `${path}: ${message} (${hint})`);
}

describe('fit', () => {
  test('is read with its defaults, and written without them', () => {
    const read = readConfig(shop('{ lag: 16MB, disk-free: 5%, for: 30s }'));
    if (read.kind !== 'valid') throw new Error(JSON.stringify(read));
    const fit = { lag: '16MB', diskFree: '5%', everyMs: 1000, forMs: 30_000 };
    expect(read.config.resources[0]?.meta.fit).toEqual(fit);
    const written = writeConfig(read.config);
    expect(written).toMatch(/fit:[\s{]+lag: 16MB[,\s]+disk-free: 5%[,\s]+for: 30s/);
    expect(written).not.toContain('every');
  });

  test.each([
    ['{}', 'clones.database.fit: has no condition (lag, disk-free, memory-free or check)'],
    ['{ disk-free: 5 }', /disk-free: must be an amount with its unit, such as 5% or 16MB/],
    ['{ lag: 5% }', /lag: must be an amount with its unit, such as 16MB or 10s/],
    ['{ check: "true", every: 1ms }', /every: 1ms is too short: at least 500ms/],
    ['{ lagg: 16MB }', /lagg/],
  ])('%s is refused', (fit, problem) => {
    expect(problemsOf(shop(fit))).toEqual([
      typeof problem === 'string' ? problem : expect.stringMatching(problem),
    ]);
  });

  test('knows the lag of PostgreSQL only', () => {
    expect(problemsOf(shop('{ lag: 10s }', 'ocf:heartbeat:mariadb'))).toEqual([
      'clones.database.fit.lag: works with PostgreSQL only (use `check` with a script)',
    ]);
    expect(problemsOf(shop('{ lag: 10s }', 'systemd:postgresql@15-main'))).toEqual([]);
  });
});
