/** Rules that keep a resource stopped for good, immediately or after the first failure of a check. */

import type { ClusterConfig, PrimitiveConfig, Rule } from '../../config.ts';
import type { ResourceId } from '../../ids.ts';
import { kindOf } from '../../kinds/kinds.ts';
import { cloneShapeOf } from '../../resources/clone-shape.ts';
import { warmGroupOf } from '../../resources/warm-standby.ts';
import { attributeOfCheck, checksByAttribute } from '../../rules/check-attribute.ts';
import type { Condition } from '../../rules/condition.ts';
import { attributeTests, canBe } from '../../rules/condition-outcomes.ts';
import { conditionText } from '../../rules/condition-text.ts';
import { primitivesNamed } from '../../rules/primitives-named.ts';
import { relationsOf } from '../../rules/relations.ts';
import { placedWith, stoppedWith } from '../../rules/stopped-with.ts';
import type { LateProblem } from '../problem-at.ts';
import { checkTarget } from './check-target.ts';

export interface StuckRule extends LateProblem {
  readonly rule: string;
  readonly hint: string;
  /** Otherwise it depends on what the command of a check tests, and the command does not show that. */
  readonly isEvident: boolean;
}

type Found = Pick<StuckRule, 'message' | 'hint' | 'isEvident'>;

export interface StuckFacts {
  /** Wall clock, ms since 1970. */
  readonly nowMs: number;
  /** Names of the attributes that nodes of the running cluster have. */
  readonly attributes?: readonly string[] | undefined;
}

/** They are valid, because earlier versions have accepted them. */
export function stuckRules(config: ClusterConfig, facts: StuckFacts): readonly StuckRule[] {
  const checks = checksByAttribute(config);
  return config.rules.flatMap((rule, index) => {
    const ban = banOf(rule);
    const found =
      ban === undefined
        ? waitsForOwnCheck(config, rule)
        : (endless(ban, config, checks, facts) ?? blocksOwnCheck(ban, config, checks, facts.nowMs));
    if (found === undefined) return [];
    const message = `rule ${rule.id} ${found.message}`;
    return [{ ...found, rule: rule.id, path: ['rules', index], message }];
  });
}

/** A rule keeps a resource off each node on which a condition has a certain result. */
interface Ban {
  readonly resource: ResourceId;
  readonly when: Condition;
  readonly bansIf: boolean;
}

type Checks = ReadonlyMap<string, PrimitiveConfig>;

/** `avoid` counts too: a resource runs nowhere if its score is negative on every node. */
function banOf(rule: Rule): Ban | undefined {
  if (rule.kind !== 'condition' && rule.kind !== 'only') return undefined;
  const { resource, when, role = 'started', untilMs } = rule;
  if (when === undefined || role !== 'started' || untilMs !== undefined) return undefined;
  if (rule.kind === 'only')
    return rule.nodes.length === 0 ? { resource, when, bansIf: false } : undefined;
  return typeof rule.score === 'number' && rule.score < 0
    ? { resource, when, bansIf: true }
    : undefined;
}

/** The condition bans every node, whatever the checks find and whatever time it gets. */
function endless(
  { resource, when, bansIf }: Ban,
  { nodes }: ClusterConfig,
  checks: Checks,
  { nowMs, attributes = [] }: StuckFacts,
): Found | undefined {
  const known = new Set([
    ...checks.keys(),
    ...attributes,
    ...Object.values(nodes).flatMap((node) => Object.keys(node.attributes)),
  ]);
  const tests = attributeTests(when);
  // Other attributes may come from a resource agent or a command.
  const unset = tests
    .filter(
      (test) =>
        test.kind === 'compare' && ['ok', 'failed'].includes(test.value) && !known.has(test.name),
    )
    .map(({ name }) => name);
  const valuesOf = (name: string): readonly (string | undefined)[] | undefined => {
    if (checks.has(name)) return [undefined, 'ok', 'failed'];
    return unset.includes(name) ? [undefined] : undefined;
  };
  if (canBe(!bansIf, when, { nowMs, valuesOf })) return undefined;
  const message = `keeps ${resource} off every node for good: '${conditionText(when)}' can never be ${!bansIf}`;
  const [name] = unset;
  if (name !== undefined) {
    const hint = `correct the name, or add a clone of a check with \`attribute: ${name}\``;
    return { message: `${message} while nothing sets ${name}`, hint, isEvident: true };
  }
  const isChecked = tests.some((test) => checks.has(test.name));
  const hint = isChecked
    ? 'compare with `ok` or `failed`: a check reports nothing else'
    : 'correct the date, or delete the rule';
  return { message, hint, isEvident: true };
}

/** The condition asks for the result of a check that cannot succeed on a node which it bans. */
function blocksOwnCheck(
  { resource, when, bansIf }: Ban,
  config: ClusterConfig,
  checks: Checks,
  nowMs: number,
): Found | undefined {
  for (const { name } of attributeTests(when)) {
    const check = checks.get(name);
    const canWith = (result: boolean, value: string | undefined): boolean =>
      canBe(result, when, { nowMs, valuesOf: (asked) => (asked === name ? [value] : undefined) });
    const needsResult = canWith(bansIf, undefined);
    const needsSuccess = canWith(bansIf, 'failed');
    if (check === undefined || !canWith(!bansIf, 'ok') || !(needsResult || needsSuccess)) continue;
    const stopped = stoppedWith(config, placedWith(config, resource));
    const own = `run ${check.id} on every node, in a clone of its own`;
    if (stopped.includes(check)) {
      const message = `also stops ${check.id}, which sets ${name}: a node that it forbids once stays forbidden`;
      return { message, hint: own, isEvident: true };
    }
    if (needsResult && cloneShapeOf(config, check.id) === undefined) {
      const message = `forbids all nodes but one for good: ${check.id} sets ${name} only where it runs`;
      return { message, hint: own, isEvident: true };
    }
    const found = needsSuccess ? stopsTarget(config, check, stopped) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

/** A colocation or an order makes a service wait for a check of that service. */
function waitsForOwnCheck(config: ClusterConfig, rule: Rule): Found | undefined {
  const needed = relationsOf({ resources: [], rules: [rule] }).filter(
    ({ kind }) => kind === 'needs',
  );
  const checks = needed
    .flatMap(({ primary }) => primitivesNamed(config, primary))
    .filter((item) => kindOf(item.agent).onlyChecks && attributeOfCheck(item) === undefined);
  return checks
    .map((check) => stopsTarget(config, check, stoppedWith({ ...config, rules: [rule] }, [check])))
    .find((found) => found?.isEvident === true);
}

function stopsTarget(
  config: ClusterConfig,
  check: PrimitiveConfig,
  stopped: readonly PrimitiveConfig[],
): Found | undefined {
  const found = checkTarget(check, stopped, config);
  if (found === undefined) return undefined;
  const {
    target: { id },
    isEvident,
  } = found;
  const message = `stops ${id} where ${check.id} fails: if that tests ${id}, it never succeeds there again, and ${id} stays stopped`;
  const hint =
    warmGroupOf(config, id) === undefined
      ? 'check a service that runs on every node (`warm-standby: true`, or a clone), and let a `never` rule name only the address'
      : 'let a `never` rule name only the address of the group';
  return { message, hint, isEvident };
}
