import type { NodeId } from '../../../model/ids.ts';
import type { FileVerdict } from '../../../model/readiness/file-readiness.ts';
import { utcText } from '../../../model/text/utc-time.ts';
import type { FileReport, FileSet, NodeCheck } from '../model.ts';
import { isMeantFor, isUnderWay, isWorking, type PushAround, resultOf } from './push.ts';

export interface FileFinding {
  readonly code: 'files-test-fails' | 'files-differ' | 'package-differs' | 'certificate-expires';
  /** A clause about the node: `its test fails: …`. */
  readonly text: string;
  /** Undefined: the node is still ready. */
  readonly grade: FileVerdict['grade'] | undefined;
  /** It ends by itself in a moment, so it is no problem. */
  readonly isPassing?: boolean | undefined;
}

/**
 * The report with which the others are compared: that of the last node that has served with the right files. Without one, it is
 * the version that most working nodes have, and of equally common ones the oldest. A node that lacks a push does not count.
 */
export function referenceOf(set: FileSet, { members }: PushAround): FileReport | undefined {
  const current = set.reports.filter((it) => it.digest !== undefined && !lacksPush(set, it));
  const named = current.find(({ node }) => node === set.reference);
  if (named !== undefined) return named;
  const working = current.filter(({ node }) => isWorking(node, members));
  const oldestFirst = (working.length > 0 ? working : current).toSorted(
    (a, b) => a.since - b.since,
  );
  const versions = [...Map.groupBy(oldestFirst, ({ digest }) => digest).values()];
  return versions.toSorted((a, b) => b.length - a.length)[0]?.[0];
}

/** The next `reference`. A node that had to take over with other files does not make them the right ones. */
export function nextReference(set: FileSet, around: PushAround): NodeId | undefined {
  const serving = set.reports.filter(
    ({ node, serves, digest }) => serves && digest !== undefined && isWorking(node, around.members),
  );
  const present = referenceOf(set, around);
  const isFirst = !set.reports.some(({ node }) => node === set.reference);
  const fitting = serving.filter(({ digest }) => isFirst || digest === present?.digest);
  if (fitting.some(({ node }) => node === set.reference)) return set.reference;
  return fitting[0]?.node ?? set.reference;
}

function lacksPush(set: FileSet, { node, digest }: NodeCheck): boolean {
  return digest !== set.push?.digest && isMeantFor(set, node);
}

/** What is wrong on one node, the worst first. */
export function findingsOf(
  set: FileSet,
  own: NodeCheck,
  around: PushAround,
  reference: FileReport | undefined = referenceOf(set, around),
): readonly FileFinding[] {
  const other = reference?.node === own.node ? undefined : reference;
  const findings: readonly (FileFinding | undefined)[] = [
    own.failure === undefined
      ? undefined
      : { code: 'files-test-fails', text: `its test fails: ${own.failure}`, grade: 'fails' },
    differenceOf(set, own, other, around),
    packageDifference(own, other),
    expiryOf(own, around.wallMs),
  ];
  return findings.filter((finding) => finding !== undefined);
}

export function verdictOf(findings: readonly FileFinding[]): FileVerdict | undefined {
  const graded = findings.flatMap(({ grade, text }) => (grade ? { grade, text } : []));
  return graded.find(({ grade }) => grade === 'outdated') ?? graded[0];
}

function differenceOf(
  set: FileSet,
  own: NodeCheck,
  reference: FileReport | undefined,
  around: PushAround,
): FileFinding | undefined {
  const { push } = set;
  const differs = (text: string, isPassing = false): FileFinding => {
    return { code: 'files-differ', text, grade: 'differs', isPassing };
  };
  if (own.digest === undefined) return differs(`its files cannot be compared: ${own.unreadable}`);
  const result = push && resultOf(push, own.node);
  const cause = result === undefined || result.kind === 'done' ? undefined : result.text;
  if (push !== undefined && lacksPush(set, own)) {
    const text = `it lacks the files that ${push.from} has pushed`;
    const found = cause ? differs(`${text}: ${cause}`) : differs(text, isUnderWay(set, around));
    // A node that serves, or has served last, may restart with the files that it has.
    const mayStart = found.isPassing || own.serves || own.node === set.reference;
    return mayStart ? found : { ...found, grade: 'outdated' };
  }
  if (reference === undefined) return undefined;
  if (own.digest !== reference.digest) {
    const stop =
      push?.stoppedAt === own.node && cause ? `; the last push has stopped there: ${cause}` : '';
    return differs(`its files differ from those of ${reference.node}${stop}`);
  }
  if (own.linked === reference.linked) return undefined;
  return differs(
    `its links lead to files outside paths that differ from those of ${reference.node}`,
  );
}

function packageDifference(
  { packages }: NodeCheck,
  reference: FileReport | undefined,
): FileFinding | undefined {
  if (packages === undefined || reference?.packages === undefined) return undefined;
  if (packages === reference.packages) return undefined;
  const text = `it has ${packages}, and ${reference.node} has ${reference.packages}`;
  return { code: 'package-differs', text, grade: 'differs' };
}

function expiryOf({ certificate }: NodeCheck, wallMs: number): FileFinding | undefined {
  if (certificate === undefined || wallMs < certificate.warnsFromMs) return undefined;
  const { path, expiresMs } = certificate;
  const isOver = wallMs >= expiresMs;
  const text = `the certificate ${path} ${isOver ? 'has expired' : 'expires'} at ${utcText(expiresMs)}`;
  return { code: 'certificate-expires', text, grade: isOver ? 'differs' : undefined };
}
