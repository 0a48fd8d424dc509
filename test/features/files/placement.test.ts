import { describe, expect, it } from 'vitest';
import { DryRun } from '../../../src/forecast/dry-run.ts';
import { forecast } from '../../../src/forecast/forecast.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { lackLines } from '../../../src/model/readiness/lacks.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import { freshState, nothing, savedFrom, untilRest, wallMs } from '../../forecast/sample.ts';

const head = `cluster: demo
resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } }
  web: { agent: "systemd:nginx", files: { paths: [/etc/nginx] } }
`;
const rules = `rules:
  - prefer: { resource: ip, node: alpha, score: 200 }
  - prefer: { resource: ip, node: bravo, score: 100 }
`;
const shapes = {
  'a group': `${head}groups:\n  site: { members: [ip, web] }\n${rules}`,
  'a warm standby': `${head}groups:\n  site: { members: [ip, web], warm-standby: true }\n${rules}`,
  'an address beside a clone': `${head}clones:\n  webs: { of: web }\n${rules}  - together: { dependent: ip, with: webs }\n`,
  'an address that follows a check': `${head.replace('"systemd:nginx"', 'check, with: { command: "true", attribute: web }')}clones:\n  webs: { of: web }\n${rules}  - never: { resource: ip, when: web = failed }\n`,
};

/** The node of the address before and after the failure of alpha, and the warnings. */
function failover(text: string, verdicts: readonly (string | undefined)[]): readonly unknown[] {
  const names = ['alpha', 'bravo', 'charlie'];
  const state = untilRest(freshState(text, names, FEATURE_LEVEL));
  const dryRun = new DryRun(state, wallMs);
  dryRun.apply({ kind: 'raise-level', level: FEATURE_LEVEL, by: 'test' });
  for (const [i, { node, incarnation }] of state.members().entries()) {
    dryRun.apply({
      kind: 'attribute',
      node,
      incarnation,
      name: 'files-of-web',
      value: verdicts[i],
      by: node,
    });
  }
  const {
    before,
    after,
    lacks = [],
  } = forecast(savedFrom(untilRest(state)), { ...nothing, fail: [nodeId('alpha')] });
  return [...[before, after].map((places) => Object(places).ip?.[0]?.node), ...lackLines(lacks)];
}

describe.each(Object.entries(shapes))('the failover of %s', (_, text) => {
  it('follows the rules while all nodes are ready', () => {
    expect(failover(text, ['ready', 'ready', 'ready'])).toEqual(['alpha', 'bravo']);
  });

  it('avoids and names a node that differs, and nothing moves before', () => {
    expect(failover(text, ['fails: no', 'differs: other files', 'ready'])).toEqual([
      'alpha',
      'charlie',
      'web is not ready on bravo: other files; holdfast files diff web',
    ]);
  });

  it('avoids a node that has just returned', () => {
    expect(failover(text, ['ready', undefined, 'ready'])).toEqual(['alpha', 'charlie']);
  });

  it('prefers other files to a test that fails, and takes the last node in any case', () => {
    expect(failover(text, ['ready', 'fails: no', 'differs: other'])[1]).toBe('charlie');
    expect(failover(text, ['ready', 'fails: no', 'fails: no'])[1]).toBe('bravo');
  });
});

describe('a node that has missed a push', () => {
  const verdicts = ['ready', 'outdated: it lacks them', 'outdated: it lacks them'];
  const single = `${head}groups:\n  site: { members: [web, ip] }\n${rules}`;

  it('does not take over, even as the last one', () => {
    expect(failover(single, verdicts).slice(0, 2)).toEqual(['alpha', undefined]);
  });

  it('takes over with allow-outdated', () => {
    const text = single.replace('paths:', 'allow-outdated: true, paths:');
    expect(failover(text, verdicts).slice(0, 2)).toEqual(['alpha', 'bravo']);
  });

  it('keeps what it runs', () => {
    expect(failover(single, verdicts.toReversed()).slice(0, 2)).toEqual(['alpha', 'charlie']);
  });
});
