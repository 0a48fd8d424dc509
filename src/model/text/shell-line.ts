/** Shells that understand the lines of `/bin/sh`. */
const bourneShells = /^\/(?:.*\/)?(?:sh|ash|dash|bash|ksh|mksh|zsh)$/;

export function isBourneShell(path: string): boolean {
  return bourneShells.test(path);
}

/** The shell that runs the line of a task: as with cron, the one that `SHELL` names. */
export function shellOf({ SHELL = '' }: Readonly<Record<string, string>>): string {
  return isBourneShell(SHELL) ? SHELL : '/bin/sh';
}

/** Quoted text, escaped characters, `$(…)` without inner parentheses, and `$((…))`. */
const quoted = /\\[\s\S]|'[^']*'|"(?:[^"\\]|\\[\s\S])*"|`[^`]*`|\$\(\([^()]*\)\)|\$\([^()]*\)/;
const comment = /(?<=^|[\s;&|(])#.*/;
const noSyntax = new RegExp(`${quoted.source}|${comment.source}`, 'g');

/** An ampersand that is not a part of `&&`, `>&`, `<&`, `|&`, `;&` or `&>`. */
const ampersand = /(?<![&<>|;])&(?![&>])/g;
const bothOutputs = /(?<![&<>|])&(>>?[ \t]*[^\s;&|()<>]+)/g;

/** A command line, and what it starts in the background. It knows the quotes of the shell, not its whole grammar. */
export class ShellLine {
  readonly #text: string;
  /** A text of the same length: `_` for quoted characters, spaces for comments. */
  readonly #syntax: string;
  readonly #shell: string;

  constructor(text: string, shell: string) {
    this.#text = text;
    this.#shell = shell;
    this.#syntax = text.replace(noSyntax, (part) =>
      (part.startsWith('#') ? ' ' : '_').repeat(part.length),
    );
  }

  /** The line without a comment at its end, so that more can follow. */
  get code(): string {
    return this.#text.slice(0, this.#syntax.trimEnd().length);
  }

  /** Number of `&` that start a command in the background. */
  get backgrounds(): number {
    return this.#ampersands.length;
  }

  /** Whether it has a pipe, a list or a redirection. */
  get hasOperators(): boolean {
    return /[|;<>]|&&/.test(this.#syntax);
  }

  get endsInBackground(): boolean {
    return this.#ampersands.at(-1) === this.code.length - 1;
  }

  /** Whether it has `&>`, which bash takes as a redirection, and Debian's `/bin/sh` as `&` and `>`. */
  get hasMisreadRedirection(): boolean {
    return /\/(?:sh|dash)$/.test(this.#shell) && this.#syntax.search(bothOutputs) >= 0;
  }

  /** Whether it waits for its background commands, or ends them. */
  get managesBackground(): boolean {
    return /(?:^|[\s;&|({])(?:wait|kill|trap)(?![^\s;&|)}])/.test(this.#syntax);
  }

  /**
   * Whether its work is done in the background, so that the end of the shell is not the end of the work. This is not so for
   * `helper & main`.
   */
  get worksInBackground(): boolean {
    if (this.endsInBackground) return true;
    return this.hasMisreadRedirection && this.backgrounds === 0 && !this.managesBackground;
  }

  /** The line, followed by a wait for what it has started. It fails if it or its last background command fails. */
  get waiting(): string {
    return `${this.#text}\ncode=$?; [ -z "$!" ] || wait $! || code=$?; wait; exit $code`;
  }

  /** The line with `>FILE 2>&1` in place of each `&>FILE`. */
  get withPortableRedirections(): string {
    const parts: string[] = [];
    let from = 0;
    for (const { index, 0: whole } of this.#syntax.matchAll(bothOutputs)) {
      const target = this.#text.slice(index + 1, index + whole.length);
      const gap = /\s/.test(this.#text[index - 1] ?? ' ') ? '' : ' ';
      parts.push(this.#text.slice(from, index), `${gap}${target} 2>&1`);
      from = index + whole.length;
    }
    return [...parts, this.#text.slice(from)].join('');
  }

  get #ampersands(): readonly number[] {
    return [...this.#syntax.matchAll(ampersand)].map(({ index }) => index);
  }
}

/** Whether a line runs the periodic jobs of the host's packages: log rotation, updates of indexes. */
export function runsJobsOfHost(line: string): boolean {
  return /\brun-parts\s[^;&|]*\/etc\/cron\.(?:hourly|daily|weekly|monthly|yearly)\b/.test(line);
}
