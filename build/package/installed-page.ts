/**
 * A page of `docs/` or `examples/` for a machine on which the former lie in one directory with the folder of the latter.
 * The pages for developers are not installed: of links to them only the text is left.
 */
export function installedPage(markdown: string): string {
  return markdown
    .replaceAll(/\[([^\]]+)\]\(dev\/[^)]*\)/g, '$1')
    .replaceAll('](../examples', '](examples')
    .replaceAll(/\]\(((?:\.\.\/)+)docs\//g, ']($1');
}
