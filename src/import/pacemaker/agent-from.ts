import { type AgentSpec, parseAgent } from '../../model/agents/agent-spec.ts';
import { isTextKey } from '../../model/config-file/texts.ts';
import { shellWord } from '../../model/text/shell-words.ts';
import type { Place } from '../notes.ts';
import { agentClass } from './agent-class.ts';
import type { Element } from './element.ts';
import type { PairSets, Texts } from './pairs.ts';

/** The agent of an element; undefined: it has none. */
export function agentFrom(
  element: Element,
  isWritten: boolean,
  place: Place,
): AgentSpec | undefined {
  const { class: standard = '', type } = element.attributes;
  const agent = agentOf(element, isWritten);
  if (agent?.kind === 'systemd' && standard !== 'systemd') {
    place.adapted(`agent ${standard}:${type} is treated as a unit of systemd`);
  }
  if (agent?.kind === 'lsb' && standard !== 'lsb') {
    place.adapted(`agent ${standard}:${type} is unknown: treated as a script`);
  }
  return agent;
}

/** The same without a word. `isWritten`: it must fit into a file. */
export function agentOf({ attributes }: Element, isWritten: boolean): AgentSpec | undefined {
  const { class: standard = '', provider = 'heartbeat', type = '' } = attributes;
  if (type === '') return undefined;
  const word = agentClass(standard);
  const agent = parseAgent(word === 'ocf' ? `ocf:${provider}:${type}` : `${word}:${type}`);
  if (agent !== undefined) return agent;
  // Pacemaker runs an agent by its path as well, and a simulation needs to know it again.
  if (!isWritten && word === 'ocf') return { kind: 'ocf', provider, type };
  return { kind: 'lsb', script: type.replaceAll(/[^\w.-]/g, '-') };
}

/** Settings of resources that people take for parameters; as such they reach the agent, and do nothing. */
const settings =
  /^(?:master|promoted|clone)-(?:node-)?max$|^(?:is-managed|target-role|migration-threshold|resource-stickiness|failure-timeout|globally-unique)$/;

/** Parameters as the agent gets them here. */
export function parametersFrom(
  agent: AgentSpec,
  texts: Texts,
  { lines }: Pick<PairSets, 'lines'>,
  place: Place,
): Texts {
  for (const name of Object.keys(texts).filter((name) => settings.test(name))) {
    const text = `${name} is a parameter of the agent here, as in Pacemaker; a setting belongs in meta_attributes`;
    place.line(lines.get(name)).adapted(text);
  }
  const usable = Object.entries(texts).filter(([name]) => {
    if (isTextKey(name)) return true;
    place.line(lines.get(name)).leftOut(`parameter '${name}': that is not a valid name here`);
    return false;
  });
  return agent.kind === 'check' ? pluginArguments(usable) : Object.fromEntries(usable);
}

/** Pacemaker hands each parameter to a monitoring plugin as a long option. */
function pluginArguments(pairs: readonly (readonly [string, string])[]): Texts {
  if (pairs.length === 0) return {};
  const words = pairs.flatMap(([name, value]) => [`--${name}`, value]);
  return { arguments: words.map(shellWord).join(' ') };
}
