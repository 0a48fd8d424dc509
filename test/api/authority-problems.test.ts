import { describe, expect, it } from 'vitest';
import { authorityProblems, replacementObstacle } from '../../src/api/authority-problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { nodeId } from '../../src/model/ids.ts';
import type { AuthorityStatus } from '../../src/model/security/authority.ts';
import { needsNewAuthority } from '../../src/provision/remote/cluster-side.ts';
import { checkedCluster } from '../../src/screen/plugin-result.ts';
import { calm, configOf, member, noQuorum, peer } from '../cli/support/status-fixture.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');

function having(
  copies: Partial<AuthorityStatus>,
  level = 20,
  nodes = ['alpha', 'bravo', 'charlie'],
): StatusReport {
  const members = nodes.map((node) => member(node, { level, fingerprint: 'f' }));
  const none = { fingerprint: 'f', holders: [], unknown: [], troubles: [], lacksCopies: true };
  return calm({ facts: { ...calm().facts, level, members }, authority: { ...none, ...copies } });
}

const trouble = (isExposed: boolean) => [{ node: bravo, text: 'why', isExposed }];

describe('the CA key', () => {
  it('makes check warn only if copies are missing for some time', () => {
    const states = [false, true].map(
      (lacksCopies) => checkedCluster(having({ lacksCopies })).state,
    );
    expect(states).toEqual(['OK', 'WARNING']);
  });

  it.each([
    ['is lost', having({}), 'holdfast cluster replace-ca'],
    [
      'is lost below the level',
      having({}, 16),
      'holdfast cluster upgrade --finish, then holdfast cluster replace-ca',
    ],
    [
      'is lost on the last member',
      having({ lacksCopies: false }, 16, ['alpha']),
      'holdfast cluster replace-ca',
    ],
    [
      'is exposed',
      having({ lacksCopies: false, troubles: trouble(true) }),
      'holdfast cluster replace-ca',
    ],
    [
      'cannot be stored',
      having({ holders: [alpha], troubles: trouble(false) }),
      'on bravo: journalctl -u holdfast -e',
    ],
    [
      'is on a silent node',
      { ...having({ unknown: [bravo] }), peers: [peer('bravo', { heard: false })] },
      expect.stringContaining('on bravo: systemctl status holdfast'),
    ],
  ])('that %s is a warning with a remedy', (_what, status, next) => {
    expect(authorityProblems(status)).toMatchObject([{ severity: 'warning', next }]);
  });

  it('that waits for the upgrade of the voter is no alarm', () => {
    expect(authorityProblems(having({ unknown: [bravo] }, 16))).toMatchObject([
      { severity: 'note' },
    ]);
  });
});

describe('a new CA', () => {
  it('needs a quorum, pinned certificates and its feature level', () => {
    const codes = [noQuorum(), calm(), having({}, 19), having({})].map(
      (it) => replacementObstacle(it)?.code,
    );
    expect(codes).toEqual(['no-quorum', 'unsafe', 'unavailable', undefined]);
  });

  it('is made for a new node only on the last member, and not behind the back of clients', async () => {
    const needs = (status: StatusReport, more = '') =>
      needsNewAuthority({
        status: async () => status,
        config: async () => configOf(`cluster: demo\n${more}`),
      });
    const alone = having({}, 16, ['alpha']);
    expect(await needs(alone)).toBe(true);
    expect(await needs(having({}))).toBe(false);
    expect(await needs(having({ holders: [alpha] }, 16, ['alpha']))).toBe(false);
    await expect(needs(alone, 'coordination: { tls: {} }')).rejects.toThrow('authority.pem');
  });
});
