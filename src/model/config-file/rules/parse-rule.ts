import { parse, YAMLParseError } from 'yaml';
import { isRecord } from '../fields.ts';

/** A rule as the file has it: one verb and its keys, such as `{ prefer: { resource: 'site', node: 'alpha' } }`. */
export type WrittenRule = Readonly<Record<string, object>>;

/**
 * Parses one rule in YAML; returns an error message if that fails. Its keys are checked later, with the configuration.
 */
export function parseRule(text: string): WrittenRule | string {
  let value: unknown;
  try {
    value = parse(text);
  } catch (error) {
    if (!(error instanceof YAMLParseError)) throw error;
    const [first = ''] = error.message.split('\n');
    return `the rule is not YAML: ${first}`;
  }
  const [[verb, body] = [], second] = isRecord(value) ? Object.entries(value) : [];
  if (verb === undefined || second !== undefined || !isRecord(body)) {
    return 'a rule is one verb with its keys';
  }
  return { [verb]: body };
}
