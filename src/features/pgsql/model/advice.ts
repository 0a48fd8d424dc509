const safeWay = `Do not remove PGSQL.lock, which can lose commits. Copy the data of the primary to that node: holdfast resource reinit`;
const beingCopied = 'it is locked, and starts by itself when the data of the primary is copied';
const harmfulAdvice = /You have to remove .*PGSQL\.lock file to force start\.?/g;

/** Why a locked copy is not started until its data is replaced. */
export function needsReinitText(why: string): string {
  return `it is locked, and ${why}. ${safeWay}`;
}

/** Why a locked copy is not started yet. */
export function awaitsPrimaryText(why: string): string {
  return `it is locked, and starts when its data can be compared with that of a primary: ${why}. Keep its data and PGSQL.lock`;
}

/** The same while the cluster replaces its data. */
export function copyingText(lastError: string | undefined): string {
  const retry = lastError === undefined ? '' : `. The last attempt failed: ${lastError}`;
  return `${beingCopied}${retry}`;
}

export function isCopyingText(text: string): boolean {
  return text.includes(beingCopied);
}

/** A message of the agent, with the safe way instead of its advice to remove the lock. */
export function withSafeAdvice(text: string): string {
  return text.replace(harmfulAdvice, safeWay);
}

/** The command that repairs a failure with this message; undefined: it is another failure. */
export function reinitCommand(text: string, resource: string, node: string): string | undefined {
  return withSafeAdvice(text).includes(safeWay)
    ? `on ${node}: holdfast resource reinit ${resource}`
    : undefined;
}
