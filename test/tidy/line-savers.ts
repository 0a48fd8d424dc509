/** The lines on which `const [a, b] = [x, y]` begins. `code` has no comments and no texts. */
export function pairedDeclarations(code: string): readonly number[] {
  return [...code.matchAll(/\b(?:const|let) \[(?:(?! of )[^;])*?\](?:: [^;=]+)? = \[/g)]
    .filter((match) => isPlainList(code.slice(match.index + match[0].length)))
    .map(({ index }) => code.slice(0, index).split('\n').length);
}

/** Whether the list that has just begun has no spread, and is all of the value. */
function isPlainList(rest: string): boolean {
  let depth = 0;
  for (const { 0: sign, index } of rest.matchAll(/[[({})\]]|\.\.\./g)) {
    if (sign === '...' && depth === 0) return false;
    if (sign !== '...') depth += '[({'.includes(sign) ? 1 : -1;
    if (depth < 0) return /^(?: as const)?;/.test(rest.slice(index + 1));
  }
  return false;
}
