import { textLike } from '../../model/arguments/readers.ts';
import { AUTHORITY_LEVEL } from '../../model/levels.ts';
import { applied, refused, unchanged } from '../../model/outcome.ts';
import type { Section } from '../section.ts';
import { writeRequest } from '../section-request.ts';

/** A CA that has replaced the first one. Its key is never in the log. */
export interface AuthorityRecord {
  /** Grows with each replacement; the first CA has 0. */
  readonly generation: number;
  readonly certificatePem: string;
}

interface AuthorityState {
  /** Undefined: each node has the right CA from its admission. */
  present: AuthorityRecord | undefined;
}

const certificate =
  /^-----BEGIN CERTIFICATE-----\n[\w+/=\n]{100,2000}-----END CERTIFICATE-----\n?$/;

/** Which CA admits new nodes (docs/dev/adr/0145). */
export const authority: Section<AuthorityState, AuthorityRecord, AuthorityRecord> = {
  name: 'authority',
  level: AUTHORITY_LEVEL,
  againstLowering: {
    text: 'the CA has been replaced, and the former release would trust the first one again',
    hint: `go back to feature level ${AUTHORITY_LEVEL} at most`,
  },
  requests: {
    announce: writeRequest({
      role: 'admin',
      args: {
        generation: { whole: [1, 1_000_000] },
        certificatePem: { read: textLike('a certificate in PEM format', certificate) },
      },
      means: '`done`; sent by the agent that has made a new CA',
      text: ({ generation }) => `announce generation ${generation} of the CA`,
      write: (_state, { generation, certificatePem }) => ({
        kind: 'append',
        command: { generation, certificatePem },
      }),
    }),
  },

  empty: () => ({ present: undefined }),
  apply(state, record) {
    if (record.certificatePem === state.present?.certificatePem) return unchanged;
    if (record.generation <= generationIn(state)) {
      return refused('conflict', 'another command has replaced the CA at the same time');
    }
    state.present = record;
    return applied;
  },
  save: ({ present }) => (present === undefined ? [] : [present]),
  load(state, items): void {
    state.present = items.at(-1) ?? state.present;
  },
};

export function generationIn({ present }: AuthorityState): number {
  return present?.generation ?? 0;
}
