import { createHash } from 'node:crypto';
import { HtmlValidate } from 'html-validate';
import { describe, expect, test } from 'vitest';
import {
  pageHeaders,
  pageText,
} from '../../../../../src/features/services/process/page/render-page.ts';
import { expectGolden } from '../../../../cli/support/golden.ts';
import { samplePages } from './sample-pages.ts';

/** Style and script are the same on each page. */
function withoutCode(text: string): string {
  return text.replaceAll(/<(style|script)>[\s\S]*?<\/\1>/g, '<$1>…</$1>');
}

describe.each(Object.entries(samplePages))('the status page: %s', (name, { view, catalog }) => {
  const text = pageText(view, catalog);

  test('looks as reviewed', () => {
    expectGolden(import.meta.dirname, name, withoutCode(text));
  });

  test('is valid and accessible HTML', async () => {
    const checker = new HtmlValidate({ extends: ['html-validate:standard', 'html-validate:a11y'] });
    const { results } = await checker.validateString(text);
    const found = results.flatMap(({ messages }) =>
      messages.map(({ line, ruleId, message }) => `${line}: ${ruleId}: ${message}`),
    );
    expect(found).toEqual([]);
  });
});

test('text of others is nothing but text, and has no signs that cannot be seen', () => {
  const { view, catalog } = samplePages.hostile as (typeof samplePages)[string];
  const text = withoutCode(pageText(view, catalog));
  expect(text).toContain('&lt;script&gt;alert(1)&lt;/script&gt;');
  expect(text).not.toMatch(/<(?:img|script>alert)/);
  for (const sign of ['\u{202e}', '\u{1b}']) expect(text).not.toContain(sign);
});

test('only its own style and script may run', () => {
  const { view, catalog } = samplePages.calm as (typeof samplePages)[string];
  const codes = [...pageText(view, catalog).matchAll(/<(style|script)>([\s\S]*?)<\/\1>/g)];
  expect(codes).toHaveLength(2);
  for (const [, kind, code = ''] of codes) {
    const hash = createHash('sha256').update(code).digest('base64');
    expect(pageHeaders['content-security-policy']).toContain(`${kind}-src 'sha256-${hash}'`);
  }
});
