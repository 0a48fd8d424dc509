import { globSync } from 'node:fs';

/** The pages of the manual, as paths from the root of the project. */
export function manualPages(root: string): readonly string[] {
  const pages = globSync('docs/**/*.md', { cwd: root });
  return pages.filter((page) => !page.startsWith('docs/dev/')).toSorted();
}

/**
 * A page of `docs/` or `examples/` for a machine on which the contents of the former lie beside the folder of the latter.
 * README and the pages for developers are not installed: of links to them only the text is left.
 */
export function installedPage(markdown: string): string {
  return markdown
    .replaceAll(/\[([^\]]+)\]\((?:(?:\.\.\/)?dev\/|\.\.\/\.\.\/README\.md)[^)]*\)/g, '$1')
    .replaceAll(/\]\(\.\.\/((?:\.\.\/)?examples)/g, ']($1')
    .replaceAll(/\]\(((?:\.\.\/)+)docs\//g, ']($1');
}
