import type { AgentSpecs } from '../../model/agents/agent-spec.ts';
import type { ResourceKind } from '../../model/kinds/kind.ts';
import { FEATURE_LEVEL } from '../../model/version.ts';

declare module '../../model/agents/agent-spec.ts' {
  interface AgentSpecs {
    /** Appends a line to a file ten times a second. */
    readonly ticker: { readonly kind: 'ticker' };
  }
}

export const resourceKind: ResourceKind<AgentSpecs['ticker']> = {
  name: 'ticker',
  summary: 'Appends a line to a file ten times a second',
  parameters: [
    // A real kind has a constant of its own with the level that it raises `FEATURE_LEVEL` to.
    {
      name: 'file',
      summary: 'Path of the file',
      requiredLike: '/srv/ticks',
      level: FEATURE_LEVEL,
      public: true,
    },
    { name: 'text', summary: 'The line', default: 'tick' },
  ],
  problems: ({ file }) =>
    file?.startsWith('/') === false ? [{ key: 'file', message: 'must be an absolute path' }] : [],
  needs: ({ file = '' }) => [{ kind: 'directory', what: file.replace(/\/[^/]*$/, '') || '/' }],
  hasLightMonitor: () => true,
};
