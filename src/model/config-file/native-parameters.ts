import { didYouMean } from '../../base/nearest-word.ts';
import {
  CONTAINER_LEVEL,
  containerKeys,
  readContainer,
  secretPrefix,
  variablePrefix,
} from '../../features/containers/model/container.ts';
import { readAddressList } from '../address-list.ts';
import type { AgentSpec } from '../agent-spec.ts';
import type { ClusterConfig, ResourceConfig } from '../config.ts';
import { allPrimitives, primitivesOf } from '../resources.ts';
import type { Place } from './findings.ts';
import type { LateProblem } from './problem-at.ts';
import { shown } from './shown.ts';
import { switchWord } from './switch-words.ts';

/** Parameters of the agents that are part of holdfast, so that mistakes are found before a start fails. */
export const nativeParameters: Readonly<
  Record<
    'address' | 'check' | 'container' | 'process',
    {
      /** The required parameters, with an example of each. */
      readonly required: Readonly<Record<string, string>>;
      readonly known: readonly string[];
      /** Each name that begins with one of these is known, too. */
      readonly prefixes?: readonly string[];
    }
  >
> = {
  address: { required: { ip: '192.0.2.10/24' }, known: ['ip', 'prefix', 'device', 'announce'] },
  check: {
    required: { command: 'killall -0 haproxy' },
    known: ['command', 'shell', 'user', 'rise', 'fall', 'attribute'],
  },
  container: {
    required: { image: 'docker.io/library/nginx:1.27' },
    known: containerKeys,
    prefixes: [variablePrefix, secretPrefix],
  },
  process: {
    required: { command: "nginx -g 'daemon off;'" },
    known: [
      'command',
      'user',
      'directory',
      'environment',
      'ready',
      'stop-signal',
      'shell',
      'limits',
    ],
  },
};

/** Parameters that the first release did not have: the feature level from which every node knows each. */
export const parameterLevels: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  // These agents are new, and cannot do without this parameter.
  check: { command: 6 },
  container: { image: CONTAINER_LEVEL },
};

type Native = Extract<AgentSpec, { readonly kind: keyof typeof nativeParameters }>;

/** The parameters of monitoring plugins are not checked: released versions accepted any. */
function isNative(agent: AgentSpec): agent is Native {
  return agent.kind === 'check' ? agent.program === '' : agent.kind in nativeParameters;
}

/** Checks the parameters of a native agent. Only the agents themselves know those of others. */
export function checkNativeParameters(
  agent: AgentSpec,
  parameters: Readonly<Record<string, string>>,
  place: Place,
): void {
  if (!isNative(agent)) return;
  const { required, known, prefixes = [] } = nativeParameters[agent.kind];
  for (const key of Object.keys(parameters)) {
    if (known.includes(key) || prefixes.some((prefix) => key.startsWith(prefix))) continue;
    const all = [...known, ...prefixes.map((prefix) => `${prefix}NAME`)];
    const usual = didYouMean(key, known) ?? `it has: ${all.join(', ')}`;
    const hint =
      key === 'health' ? 'write `health` beside `with`; `resource create` has --health' : usual;
    place.in('with', key).addKey(`${agent.kind} has no parameter '${shown(key)}'`, hint);
  }
  for (const key of Object.keys(required)) {
    if (!Object.hasOwn(parameters, key)) {
      place.addKey(`${agent.kind} needs the parameter '${key}' in 'with'`);
    }
  }
  if (agent.kind === 'container') {
    for (const { key, message, hint } of readContainer(parameters).problems) {
      place.in('with', key).add(shown(message, 200), hint);
    }
    return;
  }
  const ip = parameters.ip;
  const list = agent.kind === 'address' && ip !== undefined ? readAddressList(ip) : undefined;
  if (typeof list === 'string') {
    const isOne = ip !== undefined && !/[\s,-]/.test(ip);
    place
      .in('with', 'ip')
      .add(
        isOne ? `'${shown(ip)}' is not an IP address` : shown(list),
        isOne
          ? 'such as 192.0.2.10/24 or 2001:db8::10/64'
          : 'several with commas, ranges such as 192.0.2.10-192.0.2.59/24',
      );
  }
  const { shell } = parameters;
  if (agent.kind !== 'address' && shell !== undefined && shell !== 'yes' && shell !== 'no') {
    place.in('with', 'shell').add(`must be yes or no, not '${shown(shell)}'`);
  }
}

/**
 * Required parameters that are empty. Not a part of `readConfig`: a stored configuration that an earlier version has
 * accepted must still load. What the configuration of `before` has already is no obstacle to other changes.
 */
export function emptyParameters(
  config: ClusterConfig,
  before: ClusterConfig | undefined,
): readonly LateProblem[] {
  const known = new Set(
    before === undefined ? [] : emptyOnes(before).map(({ path }) => path.join('\n')),
  );
  return emptyOnes(config).filter(({ path }) => !known.has(path.join('\n')));
}

function emptyOnes(config: ClusterConfig): readonly LateProblem[] {
  return allPrimitives(config).flatMap(({ id, agent, parameters }) => {
    if (!isNative(agent)) return [];
    return Object.entries(nativeParameters[agent.kind].required)
      .filter(([key]) => parameters[key]?.trim() === '')
      .map(([key, example]) => ({
        path: ['resources', id, 'with', key],
        message: 'must not be empty',
        hint: `such as ${key}: ${example}`,
      }));
  });
}

/** Parameters of a native agent in their normal form: `shell: true` becomes `yes`. */
export function normalParameters(
  agent: AgentSpec,
  parameters: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const hasShell = isNative(agent) && agent.kind !== 'address';
  const truth = hasShell ? switchWord(parameters.shell ?? '') : undefined;
  return truth === undefined ? parameters : { ...parameters, shell: truth ? 'yes' : 'no' };
}

/** Refuses fence devices in the list of resources, with their right place. */
export function checkFenceAgents(resources: readonly ResourceConfig[], root: Place): void {
  for (const { id, agent } of resources.flatMap(primitivesOf)) {
    if (agent.kind !== 'fence') continue;
    const hint = 'move it to `fencing: devices:`';
    root.in('resources', id, 'agent').add('a fence device cannot be a resource', hint);
  }
}
