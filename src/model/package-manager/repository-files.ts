import { quoted } from '../text/shell-words.ts';
import type { PackageManager } from './package-manager.ts';

/** Where a package manager keeps the repository of holdfast. */
export interface RepositoryFiles {
  readonly source: string;
  readonly key: string;
  /** The content of `source`. */
  readonly text: (url: string) => string;
  /** A pattern of sed(1) for the line of `source` with the URL, which is its first group. */
  readonly urlLine: string;
}

export function repositoryScripts(
  files: RepositoryFiles,
): Pick<PackageManager, 'addRepository' | 'removeRepository' | 'showRepository'> {
  // Package managers download as a user without privileges, whatever the umask of root is.
  const write = (path: string, text: string): string =>
    `printf %s ${quoted(text)} | (umask 022; mkdir -p "$(dirname ${path})" && cat > ${path})`;
  return {
    addRepository: ({ url, key }) =>
      `${write(files.key, key)} &&\n${write(files.source, files.text(url))}`,
    removeRepository: `rm -f ${files.source} ${files.key}`,
    showRepository: `{ sed -n 's,^${files.urlLine}/*$,\\1,p' ${files.source} && cat ${files.key}; } 2>/dev/null || true`,
  };
}
