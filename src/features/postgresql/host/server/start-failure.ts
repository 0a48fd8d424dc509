import type { Installation } from './installation.ts';

/** Why the last failed start has failed, in PostgreSQL's words. systemd knows only that no PID file appeared. */
export async function startFailure(installation: Installation): Promise<string | undefined> {
  return failureIn(await installation.sh('tail -n 200 "$1" || true', [installation.logFile]));
}

/** The refusals of clients are fatal errors too. */
export function failureIn(log: string): string | undefined {
  const attempt = log.split('pg_ctl: could not start server').at(-2) ?? '';
  const errors = attempt.matchAll(
    /(?:FATAL|PANIC): +(?! |the database system|terminating)(.*)(?:\n.*DETAIL: +(.*))?/g,
  );
  const [, error, detail] = [...errors].at(-1) ?? [];
  return detail === undefined ? error : `${error}: ${detail.replace(/\.$/, '')}`;
}

/** Whether a recovery has failed because the WAL and the files do not fit together. */
export function blamesData(failure: string | undefined): boolean {
  const causes =
    /checkpoint record|redo location|requested timeline|WAL ends before|WAL contains references to invalid pages|invalid page|backup_label|control file/;
  return causes.test(failure ?? '') && !/Permission denied|No space left/.test(failure ?? '');
}
