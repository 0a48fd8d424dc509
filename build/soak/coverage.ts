import { basename, dirname, join } from 'node:path';
import { projectFiles, read } from '../../test/tidy/source-tree.ts';
import type { Piece } from './pieces.ts';

/** These folders do nothing unless a configuration or a command asks for it, so only tests that name them cover them. */
const optional = /^src\/(?:features\/([^/]+)|(import|forecast|stand-in))\//;

/** The words by which tests use an optional folder, where its own name is not enough. */
const otherWords: Readonly<Record<string, RegExp>> = {
  announce: /announce|arping/i,
  exposed: /exposed|watched.ports/i,
  files: /\bfiles:|'files'|holdfast files/,
  forecast: /simulate|dry-run|'decision'/,
  gateways: /gateway|conntrackd|virtual.mac/i,
  import: /'import'|holdfast import|adopt/,
  legacy: /legacy|former-release/i,
  services: /\b(?:services|discovery):/,
  sites: /\bsites\b|\bticket/i,
  'stand-in': /\bcrm_|\bocf:/,
  tui: /'top'|holdfast top/,
  wake: /\bwake|waiting.clients/i,
};

/** A helper that more than this share of the pieces import says nothing about the subject of one. */
const commonShare = 0.15;

const typeImport = /^(?:import|export) type [^;]*;/gm;
/** Also in `import()` and in the URL of a worker. */
const relativeModule = /'(\.\.?\/[^']+\.tsx?)'/g;

interface Reach {
  readonly piece: Piece;
  /** Its files, and all that they import. */
  readonly loaded: ReadonlySet<string>;
  /** The paths and texts of its files and their special helpers. */
  readonly text: string;
}

/** Which pieces cover which files. It is derived from the imports and the words of the tests, so a new test needs no entry. */
export class Coverage {
  readonly #files: ReadonlySet<string> = new Set(projectFiles());
  readonly #imports = new Map<string, readonly string[]>();
  readonly #reaches: readonly Reach[];

  constructor(pieces: readonly Piece[]) {
    const all = pieces.map((piece) => ({ piece, loaded: this.#loadedBy(piece) }));
    const users = Map.groupBy(
      all.flatMap(({ loaded }) => [...loaded]),
      (path) => path,
    );
    const isSpecial = (path: string): boolean =>
      path.startsWith('test/') && (users.get(path)?.length ?? 0) <= commonShare * pieces.length;
    this.#reaches = all.map(({ piece, loaded }) => {
      const own = piece.runs === undefined ? [] : [...loaded].filter(isSpecial);
      const text = own.map((path) => `${path}\n${read(path)}`).join('\n');
      return { piece, loaded, text };
    });
  }

  /** @param paths folders or files from the root, also removed ones */
  of(paths: readonly string[]): readonly Piece[] {
    const files = paths.flatMap((path) => {
      const below = [...this.#files].filter((file) => path === '' || file.startsWith(`${path}/`));
      return below.length > 0 ? below : [path];
    });
    return this.#reaches
      .filter((reach) => files.some((file) => covers(reach, file)))
      .map(({ piece }) => piece);
  }

  #loadedBy(piece: Piece): ReadonlySet<string> {
    const loaded = new Set(piece.files);
    for (const path of loaded) {
      // Through the registries, a test on hosts would import each feature.
      if (piece.runs !== undefined && path.startsWith('src/')) continue;
      for (const target of this.#importsOf(path)) loaded.add(target);
    }
    return loaded;
  }

  #importsOf(path: string): readonly string[] {
    const targets =
      this.#imports.get(path) ??
      [...read(path).replaceAll(typeImport, '').matchAll(relativeModule)]
        .map(([, target = '']) => join(dirname(path), target))
        .filter((target) => this.#files.has(target));
    this.#imports.set(path, targets);
    return targets;
  }
}

function covers({ piece, loaded, text }: Reach, file: string): boolean {
  if (loaded.has(file) || file === 'package-lock.json') return true;
  if (piece.runs === undefined || file.endsWith('.test.ts')) return false;
  const [folder = '', feature, name = feature] = optional.exec(file) ?? [];
  if (name !== undefined) {
    const words = otherWords[name] ?? new RegExp(`\\b${name.replace(/s$/, '')}`, 'i');
    return text.includes(folder) || words.test(text);
  }
  if (/^(?:src|bin|test\/lab)\//.test(file)) return true;
  if (file.startsWith('packaging/') && piece.runs === 'package') return true;
  // Tests read examples, pages and scripts by their names.
  const word = file.startsWith('examples/') ? file.split('/')[1] : basename(file);
  return text.includes(`'${word}'`) || text.includes(file.replace(/(?<=^examples\/[^/]+)\/.*/, ''));
}
