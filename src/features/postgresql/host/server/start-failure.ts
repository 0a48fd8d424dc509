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
