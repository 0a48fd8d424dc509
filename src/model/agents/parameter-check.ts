import { nearestWord } from '../../base/nearest-word.ts';
import type { AgentMetadata, AgentParameter } from './agent-metadata.ts';

/** Warnings about parameters that do not fit the metadata of the agent, one line each. */
export function doubtfulParameters(
  { name, parameters }: AgentMetadata,
  given: Readonly<Record<string, string>>,
): readonly string[] {
  // Agents that describe no parameter at all may take any.
  if (parameters.length === 0) return [];
  const known = new Map(parameters.map((parameter) => [parameter.name, parameter]));
  const lines = parameters
    .filter((parameter) => parameter.required && (given[parameter.name] ?? '').trim() === '')
    .map((parameter) => `${name} needs the parameter ${parameter.name}: ${parameter.summary}`);
  for (const [key, value] of Object.entries(given)) {
    const parameter = known.get(key);
    if (parameter !== undefined) lines.push(...valueDoubts(parameter, value));
    else if (!commonParameters.includes(key)) {
      const near = nearestWord(key, known.keys());
      const hint = near === undefined ? '' : `; did you mean ${near}?`;
      lines.push(`${name} has no parameter ${key}${hint}`);
    }
  }
  return lines;
}

/** Every agent of the resource-agents package supports them, and none describes them. */
const commonParameters: readonly string[] = ['trace_ra', 'trace_file', 'trace_dir'];

function valueDoubts({ name, type, values }: AgentParameter, value: string): readonly string[] {
  const isWrong =
    (type === 'integer' && !/^[+-]?\d+$/.test(value.trim())) ||
    (type === 'boolean' && !booleans.includes(value.toLowerCase())) ||
    (type === 'select' && values.length > 0 && !values.includes(value));
  if (!isWrong) return [];
  const wanted = type === 'select' ? `one of ${values.join(', ')}` : `of type ${type}`;
  return [`${name} is '${value}', and should be ${wanted}`];
}

/** The words as ocf_is_true of the resource-agents package reads them. */
const booleans: readonly string[] = [
  ...['1', 'true', 'yes', 'on', 'ja', 'y'],
  ...['0', 'false', 'no', 'off', 'nein', 'n'],
];
