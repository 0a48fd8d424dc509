import type { AgentSpecs } from '../agents/agent-spec.ts';
import { plainParts, type ResourceKind } from './kind.ts';
import {
  builtInMetadata,
  type KindParameter,
  shellParameter,
  userParameter,
} from './parameters.ts';
import { programOf, wanted } from './wanted.ts';

/** What the agent `check` and monitoring plugins have in common. */
const verdictParameters: readonly KindParameter[] = [
  {
    name: 'fall',
    summary: 'Number of consecutive bad results that count as a failure',
    type: 'integer',
    default: '3',
    public: true,
  },
  {
    name: 'rise',
    summary: 'Number of consecutive good results that end a failure',
    type: 'integer',
    default: '1',
    public: true,
  },
  {
    name: 'attribute',
    summary:
      'Attribute of the node that gets the result, ok or failed, for rules; the resource itself does not fail then',
    public: true,
  },
];

export const check: ResourceKind<AgentSpecs['check']> = {
  name: 'check',
  naming: {
    read(parts) {
      const [program] = parts.length === 0 ? [''] : plainParts(parts, 1);
      return program === undefined ? undefined : { kind: 'check', program };
    },
    parts: ({ program }) => (program === '' ? [] : [program]),
  },
  summary: 'Runs a command regularly; any exit code but 0 means failed',
  parameters: [
    {
      name: 'command',
      summary: 'Command line of the check',
      requiredLike: 'killall -0 haproxy',
      level: 6,
    },
    shellParameter,
    userParameter,
    ...verdictParameters,
  ],
  hintNames: ['command', 'shell', 'user', 'rise', 'fall', 'attribute'],
  // Released versions accepted any parameters for monitoring plugins.
  takesAnyParameters: ({ program }) => program !== '',
  metadata({ program }) {
    if (program === '') return undefined;
    const summary = 'Monitoring plugin: running while the plugin reports no problem';
    return builtInMetadata({ name: program, version: '', summary }, [
      { name: 'arguments', summary: 'Arguments of the plugin' },
      ...verdictParameters,
    ]);
  },
  needs: (parameters, { program }) =>
    program === '' ? wanted('program', programOf(parameters)) : wanted('agent', `check:${program}`),
  installed({ program }) {
    const files = ['lib', 'lib64'].map((lib) => `/usr/${lib}/nagios/plugins/${program}`);
    return program === '' ? undefined : { what: `check:${program}`, files, program };
  },
  onlyChecks: true,
  attribute: ({ attribute }) => attribute,
};
