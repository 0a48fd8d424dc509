/** Commands that only prepare the job, or decide whether it runs. Their arguments are no programs. */
const preparation =
  /^(?:\[\[?|test|cd|pushd|export|\.|source|sleep|umask|ulimit|set|command -v)(?: |$)/;

/** Programs and words of the shell that run the rest of their words, with the options whose value is a word of its own. */
const wrappers: ReadonlyMap<string, readonly string[]> = new Map<string, readonly string[]>([
  ...'sh bash nice chronic exec command nohup time if then'
    .split(' ')
    .map((name) => [name, []] as const),
  ['env', ['-u', '-C']],
  ['sudo', ['-u', '-g']],
  ['ionice', ['-c']],
  ['timeout', ['-s']],
  ['flock', []],
]);

/** The program that does the work of a command line; undefined: none is recognized. */
export function jobProgram(line: string): string | undefined {
  return line
    .replaceAll(/\d?>>?&? *[^\s;|&]+|`[^`]*`|\$\([^()]*\)/g, ' ')
    .split(/[;|&()]+/)
    .map((command) => programOf(command.split(/[\s'"]+/).filter((word) => word !== '')))
    .find((program) => program !== undefined);
}

function programOf(words: readonly string[]): string | undefined {
  let valued: readonly string[] = [];
  let needsLockFile = false;
  for (const [i, word] of words.entries()) {
    if (valued.includes(words[i - 1] ?? '') || /^(?:-|\w+=|\d[\d.]*[smhd]?$)/.test(word)) continue;
    const name = word.slice(word.lastIndexOf('/') + 1);
    if (needsLockFile) needsLockFile = false;
    else if (preparation.test([name, ...words.slice(i + 1, i + 2)].join(' '))) return undefined;
    else if (wrappers.has(name))
      [valued, needsLockFile] = [wrappers.get(name) ?? [], name === 'flock'];
    else if (/^[\w.-]*[A-Za-z]/.test(name)) return word;
  }
  return undefined;
}
