import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { faultRules } from '../../src/model/standing/fault-kinds.ts';

const page = join(import.meta.dirname, '../../docs/reference/special-cases-placement.md');
const prevented = { service: 'the service', start: 'a start', nothing: '' };

test('the manual has the table of faults of the source', () => {
  const rows = Object.entries(faultRules).map(
    ([kind, { text, drivesAway, prevents }]) =>
      `| \`${kind}\` | ${text} | ${drivesAway ? 'leaves' : 'stays'} | ${prevented[prevents]} |\n`,
  );
  const head = '| fault | meaning | a resource on the node | prevents |\n|---|---|---|---|\n';
  const wanted = readFileSync(page, 'utf8').replace(
    /(?<=<!-- faults -->\n)[\s\S]*?(?=<!-- end -->)/,
    head + rows.join(''),
  );
  if (process.env.HOLDFAST_REWRITE === '1') writeFileSync(page, wanted);
  expect(readFileSync(page, 'utf8')).toContain(head + rows.join(''));
});
