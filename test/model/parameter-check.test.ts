import { describe, expect, it } from 'vitest';
import type { AgentMetadata, AgentParameter } from '../../src/model/agents/agent-metadata.ts';
import { doubtfulParameters } from '../../src/model/agents/parameter-check.ts';

function parameter(name: string, more: Partial<AgentParameter> = {}): AgentParameter {
  return {
    name,
    required: false,
    reloadable: false,
    uniqueGroup: undefined,
    type: 'string',
    values: [],
    default: undefined,
    summary: `the ${name}`,
    ...more,
  };
}

const agent: AgentMetadata = {
  name: 'thing',
  version: '1',
  summary: 'A thing',
  parameters: [
    parameter('ip', { required: true }),
    parameter('port', { type: 'integer' }),
    parameter('fast', { type: 'boolean' }),
    parameter('mode', { type: 'select', values: ['hot', 'cold'] }),
  ],
  actions: [],
};

describe('what an agent says of its parameters', () => {
  it.each([
    [{ ip: '::1', port: ' 80', fast: 'Yes', mode: 'hot', trace_ra: '1' }, []],
    [{}, ['thing needs the parameter ip: the ip']],
    [{ ip: ' ' }, ['thing needs the parameter ip: the ip']],
    [{ ip: 'x', prot: '80' }, ['thing has no parameter prot; did you mean port?']],
    [{ ip: 'x', port: 'http' }, ["port is 'http', and should be of type integer"]],
    [{ ip: 'x', fast: 'perhaps' }, ["fast is 'perhaps', and should be of type boolean"]],
    [{ ip: 'x', mode: 'warm' }, ["mode is 'warm', and should be one of hot, cold"]],
  ])('is held against %o', (given, doubts) => {
    expect(doubtfulParameters(agent, given)).toEqual(doubts);
  });

  it('says nothing where it describes none', () => {
    expect(doubtfulParameters({ ...agent, parameters: [] }, { any: 'x' })).toEqual([]);
  });
});
