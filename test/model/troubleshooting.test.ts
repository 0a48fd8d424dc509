import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { causeKindOf } from '../../src/model/cause-order.ts';
import { reasonText } from '../../src/model/reason-text.ts';
import { reasonExamples } from './reason-examples.ts';

const page = readFileSync(new URL('../../docs/reference/messages.md', import.meta.url), 'utf8');

/** What the page quotes, as patterns in which `…` stands for anything. */
const quoted: readonly RegExp[] = [...page.matchAll(/^\| (`.*?) \| /gm)]
  .flatMap(([, cell]) => [...(cell ?? '').matchAll(/`([^`]+)`/g)])
  .map(([, text]) => new RegExp(`^${escaped(text ?? '').replaceAll('…', '.+')}`));

function escaped(text: string): string {
  return text.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&');
}

const causes = Object.values(reasonExamples)
  .map(([reason]) => reason)
  .filter((reason) => causeKindOf(reason) !== 'none');

describe('the manual', () => {
  test.each(causes)('says what to do about $rule', (reason) => {
    const text = reasonText(reason);
    expect(
      quoted.some((pattern) => pattern.test(text)),
      text,
    ).toBe(true);
  });
});
