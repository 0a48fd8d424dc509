import { isSameData } from '../../base/same-data.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { MIRRORS_LEVEL } from '../../model/levels.ts';
import { applied, unchanged } from '../../model/outcome.ts';
import type { Section } from '../../sections/section.ts';
import { readRequest, type SectionWrite, writeRequest } from '../../sections/section-request.ts';
import { copyStates, type Progress } from './model/progress.ts';
import { copiesIn, sourceOf } from './model.ts';

/** What the cluster knows of one of its copies. A command of the log has the fields that it changes. */
export interface CopyRecord {
  readonly mirror: string;
  readonly source: string;
  /** Its place in the tree was empty, or a person has given up what was there. */
  readonly isAccepted?: true;
  readonly progress?: Progress | undefined;
}

type Records = Map<string, CopyRecord>;

const mirror = { nameOf: 'mirror' } as const;
const source = { type: 'text' } as const;
const ms = { type: 'number', optional: true } as const;

export const mirrors: Section<Records, CopyRecord, CopyRecord> = {
  name: 'mirrors',
  level: MIRRORS_LEVEL,
  requests: {
    list: readRequest({
      role: 'view',
      args: {},
      means: 'the copies of this cluster, with their last reports',
      read: (state) => [...state.values()],
    }),
    overwrite: writeRequest({
      role: 'admin',
      args: { mirror, source },
      means: 'lets the copy replace what this cluster has in its place',
      text: (args) => `let mirror ${args.mirror} overwrite the data of this cluster`,
      write: (_state, args, { config }) => change(config, args, { isAccepted: true }),
    }),
    report: writeRequest({
      role: 'admin',
      args: {
        mirror,
        source,
        node: { type: 'node' },
        state: { choice: copyStates },
        lagMs: ms,
        asOfMs: ms,
        trouble: { type: 'text', optional: true },
      },
      means: 'sent by the agent that makes the copy',
      text: () => undefined,
      write: (_state, { mirror, source, ...progress }, { config }) =>
        change(config, { mirror, source }, { progress }),
    }),
  },

  empty: () => new Map(),
  apply(state, command, { config }) {
    const before = state.get(command.mirror);
    const after = { ...before, ...command };
    if (!isWanted(config, command) || isSameData(before, after)) return unchanged;
    state.set(command.mirror, after);
    return applied;
  },
  // Without its mirror a copy is the cluster's own data, which an old file must not overwrite.
  configured(state, { config }): void {
    for (const record of state.values()) if (!isWanted(config, record)) state.delete(record.mirror);
  },
  save: (state) => [...state.values()],
  load(state, items): void {
    for (const item of items) state.set(item.mirror, item);
  },
};

function isWanted(config: ClusterConfig | undefined, record: CopyRecord): boolean {
  return copiesIn(config).some((it) => it.id === record.mirror && sourceOf(it) === record.source);
}

function change(
  config: ClusterConfig,
  named: { readonly mirror: string; readonly source: string },
  fields: Omit<CopyRecord, 'mirror' | 'source'>,
): SectionWrite<CopyRecord> {
  if (isWanted(config, named)) return { kind: 'append', command: { ...named, ...fields } };
  const message = `this site has no mirror ${named.mirror} with that data`;
  return { kind: 'refuse', code: 'not-found', message, hint: 'holdfast site status' };
}
