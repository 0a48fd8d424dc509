import type { Rule } from '../../model/config.ts';
import { ruleNames } from '../../model/rules/rule-names.ts';
import { ruleSentence } from '../../model/rules/rule-text.ts';
import type { Screen } from '../../screen/status-screen.ts';
import { tableLines } from '../../screen/table.ts';

export interface RuleView {
  readonly id: string;
  readonly text: string;
}

/** The rules, or those that name a resource, in the order of the configuration. */
export function ruleViews(rules: readonly Rule[], resource?: string): readonly RuleView[] {
  return rules
    .filter((rule) => resource === undefined || ruleNames(rule).some((name) => name === resource))
    .map((rule) => ({ id: rule.id, text: ruleSentence(rule) }));
}

export function ruleLines(
  rules: readonly RuleView[],
  { width, paint }: Pick<Screen, 'width' | 'paint'>,
): readonly string[] {
  if (rules.length === 0) return [paint('dim', 'no rules')];
  const rows = rules.map(({ id, text }) => [id, text]);
  return tableLines(['ID', 'RULE'], rows, width, paint);
}
