import { expect, test } from 'vitest';
import { problem } from '../../src/api/status-problem.ts';
import { withUsableAdvice } from '../../src/api/usable-advice.ts';
import { readConfig } from '../../src/model/config-file/read-config.ts';
import { plannedFacts, survivalOf } from '../../src/model/quorum/survival.ts';
import { internalParts } from '../../src/model/resources/internal-parts.ts';

const { config } = readConfig(`cluster: pair
resources:
  db: { agent: postgresql, with: { address: 192.0.2.10/24 } }
  ip: { agent: address, with: { ip: 192.0.2.11/24 } }
`);
const set = (id) => `holdfast resource set ${id} overlap=allowed`;

test('two nodes with a database get no advice about its address', () => {
  const { remedies } = survivalOf(plannedFacts(config, ['alpha', 'bravo']), 10);
  expect(remedies.filter(({ command }) => command.includes('overlap'))).toMatchObject([
    { command: set('ip') },
  ]);
});

test('no problem proposes to change an internal part', () => {
  const remedies = ['db-address', 'ip'].map((id) => ({ text: id, command: set(id) }));
  const item = { ...problem('warning', 'two-node', 'db', 'text', set('db-address')), remedies };
  expect(withUsableAdvice(item, { internalParts: internalParts(config) })).toMatchObject({
    next: 'holdfast config edit',
    remedies: [{ text: 'ip' }],
  });
});
