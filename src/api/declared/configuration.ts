import type { Values } from '../../model/arguments/argument.ts';

export const configurationRequests = {
  config: {
    route: 'GET /v1/config',
    role: 'view',
    answer: 'config',
    means:
      '`version`, `config`, `source` (the YAML text), `isCurrent` (false: no leader could confirm that it is the newest). For `view` without secrets and without `source`',
  },
  /** Becomes a `configure` request after the text has been read. */
  'configure-text': {
    route: 'PUT /v1/config',
    role: 'operate',
    args: {
      text: { type: 'text', in: 'text', means: 'the YAML text as the body' },
      ifVersion: {
        type: 'number',
        in: 'if-match',
        key: 'If-Match',
        means: 'header with the version that it replaces, in quotes',
      },
      what: {
        type: 'change',
        in: 'query',
        default: '',
        means: 'text for the history',
      },
      kept: {
        type: 'text',
        in: 'query',
        optional: true,
        means:
          'for `holdfast apply`: the settings of the text that are not in its file, with commas',
      },
      isTimed: {
        type: 'switch',
        in: 'query',
        key: 'timed',
        default: false,
        means: 'the new `until` times are durations from now, so they follow a step of the clock',
      },
      dryRun: { type: 'switch', in: 'query', key: 'dry-run', default: false },
    },
    text: ({ what, dryRun }: Values): string | undefined =>
      dryRun === true ? undefined : `change the configuration: ${what}`,
    bodyMaxBytes: 4_000_000,
    means:
      '`done`. The text replaces all settings, as with `apply --exact`. The role `operate` may change standby, maintenance, and whether resources run; everything else needs `configure`',
  },
  revisions: {
    route: 'GET /v1/config/revisions',
    role: 'view',
    answer: 'revisions',
    means: '`revisions`: `version`, `atMs`, `by`, `what`, `hasText`, `kept`, oldest first',
  },
  revision: {
    route: 'GET /v1/config/revisions/{version}',
    role: 'operate',
    args: { version: { type: 'number' } },
    answer: 'revision',
    means: '`revision`, and its `text` with all secrets',
  },
} as const;
