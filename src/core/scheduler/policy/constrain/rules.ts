import type { ComparedAs, Comparison, ComparisonSign } from '../../../../model/rules/condition.ts';
import { compareVersions } from '../../../../model/rules/condition-holds.ts';
import type { Test } from '../input.ts';
import type { Node, Resource } from '../read/cluster.ts';
import { INFINITE, scoreOf } from '../scores.ts';
import { metaText } from './meta-text.ts';

export function holds(test: Test, node: Node, resource: Resource): boolean {
  switch (test.kind) {
    case 'constant':
      return test.value;
    case 'not':
      return !holds(test.test, node, resource);
    case 'all':
      return test.tests.every((item) => holds(item, node, resource));
    case 'any':
      return test.tests.some((item) => holds(item, node, resource));
    case 'defined':
      return node.attributes.has(test.name);
    case 'compare':
      return comparisonHolds(test, node, resource);
  }
}

function comparisonHolds(test: Comparison, node: Node, resource: Resource): boolean {
  const { sign } = test;
  const actual = node.attributes.get(test.name);
  const wanted = wantedValue(test, node, resource);
  const order = compareValues(actual, wanted, test.as ?? guessType(sign, actual, wanted));
  if (sign === '=') return order === 0;
  if (sign === '!=') return order !== 0;
  if (actual === undefined || wanted === undefined) return false;
  switch (sign) {
    case '<':
      return order < 0;
    case '<=':
      return order <= 0;
    case '>':
      return order > 0;
    case '>=':
      return order >= 0;
  }
}

function wantedValue(
  { from, value }: Comparison,
  node: Node,
  resource: Resource,
): string | undefined {
  if (from === 'text') return value;
  return from === 'with' ? parameterOn(node, resource, value) : metaText(resource.meta, value);
}

function parameterOn(node: Node, resource: Resource, name: string): string | undefined {
  const { parameters, variants = [] } = resource.config;
  // The condition of a variant sees only the parameters that all nodes have.
  const plain = { ...resource, config: { ...resource.config, variants: [] } };
  const variant = variants.find(
    (item) => item.parameters[name] !== undefined && holds(item.test, node, plain),
  );
  return (variant?.parameters ?? parameters)[name];
}

function guessType(sign: ComparisonSign, a: string | undefined, b: string | undefined): ComparedAs {
  if (sign === '=' || sign === '!=') return 'text';
  return (a ?? '').includes('.') || (b ?? '').includes('.') ? 'number' : 'integer';
}

function compareValues(a: string | undefined, b: string | undefined, type: ComparedAs): number {
  if (a === undefined && b === undefined) return 0;
  if (a === undefined) return -1;
  if (b === undefined) return 1;
  switch (type) {
    case 'integer':
      return compareNumbers(a, b, (text) => integerOf(text));
    case 'number':
      return compareNumbers(a, b, (text) => numberFrom(text));
    case 'version':
      return compareVersions(a, b);
    case 'text':
      return compareWords(a.toLowerCase(), b.toLowerCase());
  }
}

function integerOf(text: string): number | undefined {
  const match = /^\s*([+-]?\d+)/.exec(text);
  return match === null ? undefined : Number(match[1]);
}

function numberFrom(text: string): number | undefined {
  const match = /^\s*([+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?)/i.exec(text);
  return match === null ? undefined : Number(match[1]);
}

/** Compares numbers; as words if one of them is not a number. */
function compareNumbers(a: string, b: string, parse: (text: string) => number | undefined): number {
  const left = parse(a);
  const right = parse(b);
  if (left === undefined || right === undefined) {
    return compareWords(a.toLowerCase(), b.toLowerCase());
  }
  return left - right;
}

function compareWords(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/** The score that a rule gives: its own, or that of an attribute of the node. */
export function ruleScore(score: number | { readonly attribute: string }, node: Node): number {
  if (typeof score === 'number') return score;
  const value = node.attributes.get(score.attribute);
  return value === undefined ? -INFINITE : scoreOf(value);
}
