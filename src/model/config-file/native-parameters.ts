import { didYouMean } from '../../base/nearest-word.ts';
import type { AgentSpec } from '../agents/agent-spec.ts';
import type { ClusterConfig, ResourceConfig } from '../config.ts';
import { kindOf } from '../kinds/kinds.ts';
import { type KindParameter, meantParameter, prefixOf, type Texts } from '../kinds/parameters.ts';
import { allPrimitives, primitivesOf } from '../resources/resources.ts';
import { checkParameterDemands, parameterChecks } from './checks/parameter-checks.ts';
import { unsafeValues } from './checks/unsafe-values.ts';
import type { Place } from './findings.ts';
import type { LateProblem } from './problem-at.ts';
import { shown } from './shown.ts';
import { switchWord } from './switch-words.ts';

/** The parameters that the configuration checks, so that mistakes are found before a start fails. */
function checkedParameters(agent: AgentSpec): readonly KindParameter[] | undefined {
  const kind = kindOf(agent);
  return kind.takesAnyParameters?.(agent) ? undefined : kind.parameters;
}

/** Checks the parameters of a native agent. Only the agents themselves know those of others. */
export function checkNativeParameters(agent: AgentSpec, parameters: Texts, place: Place): void {
  const declared = checkedParameters(agent);
  if (declared === undefined) return;
  const kind = kindOf(agent);
  const prefixes = declared.flatMap((parameter) => prefixOf(parameter) ?? []);
  const known =
    kind.hintNames ?? declared.filter((it) => prefixOf(it) === undefined).map(({ name }) => name);
  for (const key of Object.keys(parameters)) {
    const isKnown = declared.some(({ name }) => name === key);
    if (isKnown || prefixes.some((prefix) => key.startsWith(prefix))) continue;
    const all = [...known, ...prefixes.map((prefix) => `${prefix}NAME`)];
    const dotted = key.includes('.') ? meantParameter(key, declared) : undefined;
    const usual =
      didYouMean(key, dotted === undefined ? known : [dotted]) ?? `it has: ${all.join(', ')}`;
    const hint =
      key === 'health' ? 'write `health` beside `with`; `resource create` has --health' : usual;
    place.in('with', key).addKey(`${kind.name} has no parameter '${shown(key)}'`, hint);
  }
  for (const { name, requiredLike } of declared) {
    if (requiredLike !== undefined && !Object.hasOwn(parameters, name)) {
      place.addKey(`${kind.name} needs the parameter '${name}' in 'with'`);
    }
  }
  for (const { key, message, hint } of kind.problems?.(parameters) ?? []) {
    place.in('with', key).add(message, hint);
  }
  if (kind.checkParameter)
    checkParameterDemands(kind.checkParameter.name, parameters, place.in('with'));
  for (const { name, isSwitch } of declared) {
    const value = parameters[name];
    if (isSwitch && value !== undefined && value !== 'yes' && value !== 'no') {
      place.in('with', name).add(`must be yes or no, not '${shown(value)}'`);
    }
  }
}

/**
 * Required parameters that are empty, checks that cannot be read, and unsafe values. Not a part of `readConfig`: a stored configuration that an earlier version has
 * accepted must still load. What the configuration of `before` has already is no obstacle to other changes.
 */
export function unusableParameters(
  config: ClusterConfig,
  before: ClusterConfig | undefined,
): readonly LateProblem[] {
  const keyOf = ({ path, message }: LateProblem): string => [...path, message].join('\n');
  const known = new Set(before === undefined ? [] : unusableOnes(before).map(keyOf));
  return unusableOnes(config).filter((problem) => !known.has(keyOf(problem)));
}

function unusableOnes(config: ClusterConfig): readonly LateProblem[] {
  const checks = parameterChecks(config).flatMap(({ id, name, check }) =>
    check?.kind === 'wrong' ? [{ path: ['resources', id, 'with', name], ...check }] : [],
  );
  const empty = allPrimitives(config).flatMap(({ id, agent, parameters }) =>
    (checkedParameters(agent) ?? [])
      .filter(
        ({ name, requiredLike }) => requiredLike !== undefined && parameters[name]?.trim() === '',
      )
      .map(({ name, requiredLike }) => ({
        path: ['resources', id, 'with', name],
        message: 'must not be empty',
        hint: `such as ${name}: ${requiredLike}`,
      })),
  );
  return [...empty, ...checks, ...unsafeValues(config)];
}

/** Parameters of a native agent in their normal form: `shell: true` becomes `yes`. */
export function normalParameters(agent: AgentSpec, parameters: Texts): Texts {
  const switches = (checkedParameters(agent) ?? []).flatMap(({ name, isSwitch }) => {
    const truth = isSwitch ? switchWord(parameters[name] ?? '') : undefined;
    return truth === undefined ? [] : [[name, truth ? 'yes' : 'no'] as const];
  });
  return switches.length === 0 ? parameters : { ...parameters, ...Object.fromEntries(switches) };
}

/** Refuses fence devices in the list of resources, with their right place. */
export function checkFenceAgents(resources: readonly ResourceConfig[], root: Place): void {
  for (const { id, agent } of resources.flatMap(primitivesOf)) {
    if (kindOf(agent).fenceAgent === undefined) continue;
    const hint = 'move it to `fencing: devices:`';
    root.in('resources', id, 'agent').add('a fence device cannot be a resource', hint);
  }
}
