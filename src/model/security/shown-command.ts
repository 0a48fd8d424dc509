import { withoutSecrets } from './redactor.ts';

const SHOWN_MAX = 300;

/** A command line as the audit and messages show it: on one line, without secrets. */
export function shownCommand(argv: readonly string[]): string {
  const line = argv
    .map((word) =>
      argv.length === 1 || /^[\w./:=@%+,*-]+$/.test(word) ? word : JSON.stringify(word),
    )
    .join(' ');
  const masked = withoutSecrets(line);
  return masked.length > SHOWN_MAX ? `${masked.slice(0, SHOWN_MAX - 1)}…` : masked;
}
