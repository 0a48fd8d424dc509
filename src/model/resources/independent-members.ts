import type { GroupConfig, ResourceConfig } from '../config.ts';

/** Whether the later members of its group can run without it. */
export function isIndependent(member: ResourceConfig, group: GroupConfig): boolean {
  return member.meta.independent ?? group.meta.independent ?? false;
}

/** For each member of a group the one that it needs: the nearest before it that is not independent, if there is one. */
export function neededMembers<Member>(
  members: readonly Member[],
  isSkipped: (member: Member) => boolean,
): readonly (Member | undefined)[] {
  let last: Member | undefined;
  return members.map((member) => {
    const needed = last;
    if (!isSkipped(member)) last = member;
    return needed;
  });
}
