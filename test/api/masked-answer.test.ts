import { expect, test } from 'vitest';
import { answerFor } from '../../src/api/masked-answer.ts';
import type { ApiResponse } from '../../src/api/requests.ts';
import { readConfig } from '../../src/model/config-file/read-config.ts';

const source = `cluster: shop
resources:
  app:
    agent: process
    with: { command: "app hush1", environment: "DB=hush2", directory: /srv/app }
    fit: { check: "probe hush3" }
  queue: { agent: "ocf:shop:queue", with: { url: "postgres://ann:hush4@db/shop" } }
tasks:
  dump: { run: "backup hush5", environment: { DB: hush6 } }
  unit: { run: "systemd:dump" }
`;

test('the role view sees no command line and no environment, and the role operate sees all', () => {
  const read = readConfig(source);
  if (read.kind !== 'valid') throw new Error(JSON.stringify(read.problems));
  const answer: ApiResponse = {
    kind: 'config',
    isCurrent: true,
    version: 1,
    config: read.config,
    source,
  };
  const seen = JSON.stringify(answerFor('view', answer));
  expect(seen).not.toContain('hush');
  for (const rest of ['/srv/app', 'postgres://ann:***@db/shop', 'systemd:dump']) {
    expect(seen).toContain(rest);
  }
  expect(answerFor('operate', answer)).toBe(answer);
});
