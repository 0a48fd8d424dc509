/*
 * The access rules of the primary reach the replicas in its WAL, as the comment on the role of the agent. So a copy that can be
 * promoted has the last rules, even if it was away when they were changed.
 */

import { escapeLiteral } from 'pg';
import { journal } from '../../../../runtime/journal.ts';
import { lastTerm } from '../../model/replicas/lineage.ts';
import type { Live } from './queries.ts';
import { timeText } from './repairs.ts';
import {
  decryptRules,
  digestOf,
  encryptRules,
  flatRules,
  MissingRules,
  type RuleFiles,
  type RuleReader,
} from './rule-texts.ts';
import type { Server } from './server.ts';
import { AGENT_ROLE, type Session } from './session.ts';
import { publishedRules } from './vitals.ts';

const wrongQuery = `select to_json(exists(select from pg_hba_file_rules where error is not null and error !~ 'cannot match')
  or exists(select from pg_ident_file_mappings where error is not null))`;

/** Publishes the files of a primary, or gives a replica the published ones. */
export async function shareRules(server: Server, live: Live, leads: boolean): Promise<void> {
  const { around, session, note } = server;
  const password = await around.password(false);
  if (password === undefined || note.label === undefined) return;
  // A database that is created again begins with the files of its first primary.
  const secret = `${note.label.set} ${password}`;
  const term = lastTerm(note.label.lineage);
  const text = await session.ask<string | null>(`select to_json(${publishedRules})`);
  const published = decryptRules(text ?? '', secret);
  const paths = await server.files.rulePaths();
  let own = await readRules(session, paths);
  if (published !== undefined) {
    const digest = digestOf(published);
    // A new primary may not have had the time to apply the last change of its predecessor.
    const isBehind = note.rules?.term !== term && note.rules?.digest !== digest;
    if ((!leads || isBehind) && digest !== (own && digestOf(own))) {
      await replace(server, live, own, published);
      own = published;
    }
    if (!leads) return await server.amend({ rules: { digest } });
  }
  // A replica would not start with wrong rules. `status` reports them.
  if (!leads || own === undefined || (await session.ask(wrongQuery))) return;
  const digest = digestOf(own);
  await server.amend({ rules: { digest, term } });
  if (digest === (published && digestOf(published))) return;
  await session.ask(`do $$ begin set local synchronous_commit = local; set local lock_timeout = '1s';
  comment on role ${AGENT_ROLE} is '${encryptRules(own, secret)}'; end $$`);
}

/** Files that were written on this host are kept beside the new ones. */
async function replace(
  server: Server,
  live: Live,
  own: RuleFiles | undefined,
  next: RuleFiles,
): Promise<void> {
  const { rules } = server.note;
  const isCopy = own && rules?.term === undefined && rules?.digest === digestOf(own);
  const paths = await server.files.rulePaths();
  for (const name of isCopy ? [] : (['hba', 'ident'] as const)) {
    if (own?.[name] === next[name]) continue;
    const kept = `${paths[name]}.before-${timeText()}`;
    await server.installation.sh('cp -p "$1" "$2"; exec sync "$2"', [paths[name], kept]);
    journal(
      'notice',
      `agent: ${server.around.resource}: replacing ${paths[name]} by that of the primary; the previous file is ${kept}`,
    );
  }
  await server.allowAccess(live, true, next);
}

/** Undefined: a file is missing or unreadable. */
async function readRules(session: Session, paths: RuleFiles): Promise<RuleFiles | undefined> {
  const reader: RuleReader = {
    async read(path) {
      const hex = await session.ask<string | null>(
        `select to_json(encode(pg_read_binary_file(${escapeLiteral(path)}, 0, 1 << 26, true), 'hex'))`,
      );
      return hex === null ? undefined : String(Buffer.from(hex, 'hex'));
    },
    list: (directory) =>
      session.ask(`select to_json(array(select pg_ls_dir(${escapeLiteral(directory)})))`),
  };
  return await Promise.all([flatRules(reader, paths.hba), flatRules(reader, paths.ident)]).then(
    ([hba, ident]) => ({ hba, ident }),
    (error: Error) => {
      if (error instanceof MissingRules || Object(error).severity === 'ERROR') return undefined;
      throw error;
    },
  );
}
