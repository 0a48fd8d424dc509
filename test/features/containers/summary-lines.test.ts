import { expect, test } from 'vitest';
import { summaryLines } from '../../../src/features/containers/cli/summary-lines.ts';
import { importCompose } from '../../../src/features/containers/import/compose/import-compose.ts';

test('the summary of an import begins with what needs a decision, and a part has no cluster', () => {
  const result = importCompose({
    text: 'services:\n  web:\n    logging: {}\n    build: .\n',
    directory: '/srv/shop',
    environment: {},
    variables: undefined,
    address: undefined,
    readFile: () => undefined,
    part: '2026',
  });
  expect(summaryLines(result, 2, true)).toEqual([
    'decide or do before you apply it:',
    expect.stringMatching(/^ {2}shop-web: left out: build: .* \(line 4\)$/),
    '  store 2 secrets: run this on a node with --store-secrets',
    'imported: 1 container',
    'left out: 2 (lines 3, 4); see the comments',
  ]);
  expect(result.text.match(/^(?:cluster|part): .*/gm)).toEqual(['part: "2026"']);
});
