const quoted = /'[^']*'|"(?:[^"\\]|\\.)*"|\\./.source;
const comment = new RegExp(`(${quoted})|(?<=^|\\s)#[^\\n]*`, 'gs');
const part = new RegExp(`&&|\\|\\||(?:${quoted}|(?!&&|\\|\\|)[^\\n;])+`, 'gs');
const keyword = /^(?:if|then|else|!|\{)(?=\s|$)|^\w+ *\(\)/;

export function withoutComments(script: string): string {
  return script.replaceAll(/\r|\\\r?\n/g, '').replaceAll(comment, (_, kept: string = '') => kept);
}

/** The pipelines of a script as they are written, with the keywords, `&&` and `||` between them. */
export function partsOf(script: string): readonly string[] {
  return [...withoutComments(script).matchAll(part)].flatMap(([text]) => {
    const keywords: string[] = [];
    let rest = text.trim();
    for (let found = keyword.exec(rest); found !== null; found = keyword.exec(rest)) {
      keywords.push(found[0]);
      rest = rest.slice(found[0].length).trim();
    }
    return rest === '' ? keywords : [...keywords, rest];
  });
}

/** Replaces the variables that are known. */
export function withValues(text: string, values: ReadonlyMap<string, string>): string {
  return text.replaceAll(
    /'[^']*'|\$\{(\w+)\}|\$(\d|\w+)/g,
    (whole, inBraces?: string, plain?: string) => values.get(inBraces ?? plain ?? '') ?? whole,
  );
}
