import type { Place } from '../../../import/notes.ts';
import { isBourneShell, ShellLine } from '../../../model/text/shell-line.ts';
import { quoted, shellWord } from '../../../model/text/shell-words.ts';

/** Programs that leave their work to a background process. */
const detaching =
  /\b(?:setsid|disown|daemonize|start-stop-daemon|screen\s+-\w*d|tmux\s+new)|&\s*\)/;

/** The line of a task that does what cron does with the command of a job. `shell`: the `SHELL` of the crontab. */
export function jobCommand(written: string, shell: string, place: Place): string {
  const { command, input } = splitInput(written);
  const isBourne = isBourneShell(shell);
  if (!isBourne) place.adapted(`the line is passed to ${shell}, as SHELL says`);
  const line = isBourne
    ? inForeground(command.trim(), shell, place)
    : `${shellWord(shell)} -c ${shellWord(command.trim())}`;
  if (input.length === 0) return line;
  const lines = input.map(quoted).join(' ');
  return `printf '%s\\n' ${lines} | { ${new ShellLine(line, shell).code}; }`;
}

/** An unescaped `%` begins the input of the command, and further ones end its lines. In the command, `\\` is one backslash. */
function splitInput(written: string): {
  readonly command: string;
  readonly input: readonly string[];
} {
  const [, command = '', rest] = /^((?:\\.?|[^\\%])*)(?:%(.*))?$/s.exec(written) ?? [];
  const lines = (rest ?? '').split(/(?<!\\)%/).map((line) => line.replaceAll('\\%', '%'));
  return {
    command: command.replace(/\\([%\\])/g, '$1'),
    input: lines.at(-1) === '' ? lines.slice(0, -1) : lines,
  };
}

/** cron lets background processes finish. A task ends them with its command, and can report only the result of that. */
function inForeground(command: string, shell: string, place: Place): string {
  let line = new ShellLine(command, shell);
  let text = command;
  if (line.hasMisreadRedirection) {
    place.adapted(`\`&>FILE\` became \`>FILE 2>&1\`, because ${shell} takes it as \`&\` and \`>\``);
    text = line.withPortableRedirections;
    line = new ShellLine(text, shell);
  }
  if (line.endsInBackground) {
    place.adapted(
      'the final `&` was removed, so that the result counts; a program that never ends should be a resource with the agent `process`',
    );
    text = line.code.slice(0, -1).trimEnd();
    line = new ShellLine(text, shell);
  }
  if (detaching.test(line.code)) {
    place.adapted(
      'a task kills the processes that its command leaves in the background: run the job in the foreground',
    );
  } else if (line.backgrounds > 0 && !line.managesBackground) {
    place.adapted('it waits for the commands that `&` starts, which would be killed at its end');
    return line.waiting;
  }
  return text;
}
