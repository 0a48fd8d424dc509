import type { Remedy, Survival } from '../model/quorum/survival.ts';
import { safeText, wrap, wrapRemedy } from './safe-text.ts';

/** What a cluster survives, and the ways to survive more. */
export function survivalLines({ text, remedies }: Survival, width: number): readonly string[] {
  return [...wrap(safeText(text), width), ...remedyLines(remedies, width)];
}

/** Each way out on its own line: `add a witness: holdfast node add …`. */
export function remedyLines(remedies: readonly Remedy[], width: number): readonly string[] {
  return remedies.flatMap(({ text, command }) =>
    wrapRemedy(safeText(`${text}: ${command}`), width - 4).map(
      (line, i) => `${i === 0 ? '  - ' : '    '}${line}`,
    ),
  );
}
