/** A command in quotes, or after a colon up to the end of its clause; or else a word. */
const unbreakable =
  /\S*(["`])holdfast [^"`]*\1\S*|(?<=: )(?:holdfast|podman) .*?(?:[,;.](?= )|(?= \()|$)|[^ ]+|(?<= |^)(?= |$)/g;

/** The words of a text, for breaking it into lines. A command counts as one word, so that it can be pasted. */
export function wordsToWrap(text: string): readonly string[] {
  return text.match(unbreakable) ?? [];
}

/** Joins the parts into as few lines of `width` columns as possible. A longer part is a line of its own. */
export function filledLines(parts: readonly string[], width: number): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const part of parts) {
    if (line !== '' && line.length + 1 + part.length > width) {
      lines.push(line);
      line = part;
    } else line = line === '' ? part : `${line} ${part}`;
  }
  return [...lines, line];
}
