/** The absolute paths in a command line, or in a line of a configuration file. */
export function pathsIn(line: string): readonly string[] {
  return line.match(/(?<![\w./~$}:-])\/[^\s'"`;|&<>(),:]+/g) ?? [];
}
