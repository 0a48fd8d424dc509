import type { AuditRecord } from './audit.ts';

/** One record as a sentence, for the journal. */
export function auditText(record: AuditRecord): string {
  const { what, command, outcome, text, leftOut } = record;
  const from = command === undefined ? '' : ` (holdfast ${command})`;
  const end = outcome === 'changed' ? 'done' : `refused: ${text}`;
  const more = leftOut === undefined ? '' : `; ${leftOut} more refused requests before it`;
  return `${auditUser(record)}: ${what}${from}: ${end}${more}`;
}

/** The user and the host. An unproven user name has a question mark. */
export function auditUser({ user, uid, behind, from }: AuditRecord): string {
  if (from !== undefined) return `${user} at ${from}`;
  const name = uid === undefined ? `${user}?` : user;
  return behind === undefined ? name : `${behind} as ${name}`;
}
