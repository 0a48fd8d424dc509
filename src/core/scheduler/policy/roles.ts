import type { RoleWord } from '../../../model/config.ts';

/** The roles, from nothing known to promoted; a role is higher than those before it. */
export const roles = { unknown: 0, stopped: 1, started: 2, unpromoted: 3, promoted: 4 } as const;
export type Role = (typeof roles)[keyof typeof roles];

/** For constraints `started` means any role. */
export function constraintRole(word: RoleWord | undefined): Role {
  return word === undefined || word === 'started' ? roles.unknown : roles[word];
}
