import { readFileSync } from 'node:fs';
import { replaceFile } from '../../../../runtime/replace-file.ts';
import type { Registration } from '../../model/registration.ts';
import type { SavedCatalog } from './catalog-copy.ts';

/** What the next process of this host begins with, so that it can answer while the agent cannot. */
export interface SavedDiscovery {
  readonly copy: SavedCatalog;
  readonly registrations: readonly Registration[];
}

/** Format of the file; another number is another version of the program. */
const FORMAT = 1;

/** The file is in a directory that is empty after a boot: an older catalog would say nothing about the present. */
function pathIn(directory: string): string {
  return `${directory}/catalog.json`;
}

export function saveCatalog(directory: string, saved: SavedDiscovery): void {
  replaceFile(pathIn(directory), JSON.stringify({ format: FORMAT, ...saved }));
}

/** Undefined: there is none that this version can read. */
export function savedCatalog(directory: string, clusterId: string): SavedDiscovery | undefined {
  try {
    const data: unknown = JSON.parse(readFileSync(pathIn(directory), 'utf8'));
    const { format, ...saved } = data as SavedDiscovery & { readonly format: number };
    const isRight = format === FORMAT && saved.copy.catalog.clusterId === clusterId;
    return isRight ? saved : undefined;
  } catch {
    return undefined; // The first start, or a broken file: the agent will answer soon.
  }
}
