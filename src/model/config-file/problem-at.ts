import { LineCounter, parseDocument } from 'yaml';
import type { ConfigProblem } from './config-problem.ts';
import { writtenPath } from './feature-config.ts';
import { Findings, type Path } from './findings.ts';

/** An error at a place of a text that was found after it was read, for example on a host. */
export interface LateProblem {
  readonly path: Path;
  readonly message: string;
  readonly hint: string | undefined;
}

/** Gives problems the line and column of what they are about. */
export function problemsAt(
  text: string,
  found: readonly LateProblem[],
  file?: string,
): readonly ConfigProblem[] {
  if (found.length === 0) return [];
  const lines = new LineCounter();
  const document = parseDocument(text, {
    lineCounter: lines,
    prettyErrors: false,
    uniqueKeys: false,
  });
  const findings = new Findings(document, lines, file, writtenPath);
  for (const { path, message, hint } of found) findings.add(path, message, hint);
  return findings.list();
}
