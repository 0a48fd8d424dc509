import { assert } from '../../src/base/assert.ts';
import { lastRelease } from '../../test/machines/former-release.ts';
import { allPieces, type Piece } from '../soak/pieces.ts';

/** A new machine first builds the package and the systems that the hosts boot. */
export const PREPARATION_MINUTES = 11;

/** The pieces of the soak that a release must pass. The short ones come first, so that a broken commit fails early. */
export function releasePieces(): readonly Piece[] {
  const all = allPieces();
  const piece = (name: string): Piece => {
    const found = all.find((it) => it.name === name);
    assert(found !== undefined, `the soak has no piece ${name}`);
    return found;
  };
  return [
    piece('seeds/1'),
    piece('test/machines/many-services.test.ts'),
    piece('test/machines/former-releases.test.ts'),
    narrowed(piece('test/machines/way-back.test.ts'), 4, `release ${lastRelease}`),
    ...['keepalived', 'pacemaker'].map((manager) =>
      narrowed(
        piece(`test/machines/adopt-${manager}.test.ts`),
        8,
        'without power cuts',
        '^(?!.*loses its power)',
      ),
    ),
    piece('test/machines/catalogue/hardened.test.ts'),
    piece('test/machines/database/faults.test.ts'),
    { ...piece('test/kernels/volumes/faults.test.ts'), minutes: 8 },
    narrowed(piece('test/kernels/watchdogs.test.ts'), 8, 'when their hearts are stopped'),
    piece('test/machines/catalogue/bookworm.test.ts'),
    narrowed(
      piece('test/machines/catalogue/trixie.test.ts'),
      12,
      'with five events',
      ' (start|hiccup|cut|move|power-off): ',
    ),
  ];
}

/** A test file with only the tests whose titles match a pattern, which by default is the words that describe them. */
function narrowed(piece: Piece, minutes: number, words: string, pattern: string = words): Piece {
  return {
    ...piece,
    name: `${piece.name} (${words})`,
    minutes,
    command: (attempt) => {
      const part = piece.command(attempt);
      return { ...part, argv: [...part.argv, `--testNamePattern=${pattern}`] };
    },
  };
}
