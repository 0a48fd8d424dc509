import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { debianChangelog } from '../../build/package/changelog.ts';
import { FEATURE_LEVEL, VERSION } from '../../src/model/version.ts';
import { projectRoot } from '../lab/project.ts';

const markdown = `# Changelog

## 0.2.7 and later

- Something new that needs so many words to be told that the line of the changelog is
  full and goes on.
- A second change.

## 0.1.0

- The first one.
`;
const date = 'Fri, 20 Nov 2026 16:58:03 +0000';

test('the changelog of the package has the newest section', () => {
  expect(debianChangelog(markdown, '0.2.9-2', 'A <a@b.c>', date)).toBe(
    `holdfast (0.2.9-2) unstable; urgency=medium

  * Something new that needs so many words to be told that the line of the
    changelog is full and goes on.
  * A second change.

 -- A <a@b.c>  ${date}
`,
  );
});

test('CHANGELOG.md begins with the present feature level', () => {
  const page = readFileSync(join(projectRoot, 'CHANGELOG.md'));
  expect(/^## (.*)/m.exec(page.toString())?.[1]).toBe(
    `${VERSION} and later (feature level ${FEATURE_LEVEL})`,
  );
});
