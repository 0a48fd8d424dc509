import type { Values } from '../../model/arguments/argument.ts';

/** Requests about all sections of the replicated state; those of one section are declared there (src/sections). */
export const sectionRequests = {
  'save-sections': {
    route: 'GET /v1/sections',
    role: 'operate',
    answer: 'sections',
    means: '`sections`: by name, the items that a backup saves',
  },
  'restore-section': {
    route: 'PUT /v1/sections/{section}',
    role: 'configure',
    args: {
      section: { nameOf: 'section' },
      items: { type: 'list' },
      isFirst: { type: 'flag', means: 'whether they replace the present ones' },
    },
    text: ({ section }: Values): string => `restore ${section} from a backup`,
    bodyMaxBytes: 4_000_000,
  },
} as const;
