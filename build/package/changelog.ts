/**
 * Debian's changelog: the newest section of CHANGELOG.md.
 * @param version with Debian's revision
 * @param date in the form of RFC 5322
 */
export function debianChangelog(
  markdown: string,
  version: string,
  maintainer: string,
  date: string,
): string {
  return [
    `holdfast (${version}) unstable; urgency=medium`,
    '',
    ...newestItems(markdown).flatMap((item) => wrapped(item)),
    '',
    ` -- ${maintainer}  ${date}`,
    '',
  ].join('\n');
}

function newestItems(markdown: string): readonly string[] {
  const [, section = ''] = markdown.split(/^## /m);
  return section
    .split(/^- /m)
    .slice(1)
    .map((item) => item.replaceAll(/\s+/g, ' ').trim());
}

function wrapped(item: string): readonly string[] {
  const lines: string[] = ['  *'];
  for (const word of item.split(' ')) {
    const last = lines.at(-1) ?? '';
    if (last.length + word.length < 78) lines.splice(-1, 1, `${last} ${word}`);
    else lines.push(`    ${word}`);
  }
  return lines;
}
