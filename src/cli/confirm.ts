import { UserError } from './user-error.ts';

/** Whether a person can be asked. */
export function isAtTerminal(): boolean {
  return process.stdin.isTTY === true && process.stderr.isTTY === true;
}

/**
 * Asks to confirm by its name that a node is off; `--typed` does so without a terminal. Without a question only the
 * flag is checked. `--yes` is not enough for this.
 */
export async function confirmOff(
  node: string,
  typed: string | undefined,
  question: string | undefined,
  what: string = 'machine',
): Promise<void> {
  if (typed !== undefined && typed !== node) {
    throw new UserError('unsafe', `--typed says ${typed}, not ${node}: nothing was changed`);
  }
  if (typed !== undefined || question === undefined) return;
  await confirm(question, node, false, `check the ${what}, then add --typed ${node}`);
}

/** Asks at the terminal to type a name. Without a terminal `--yes` is required. */
export async function confirm(
  what: string,
  typed: string,
  yes: boolean,
  hint: string = 'add --yes',
): Promise<void> {
  if (yes) return;
  if (!isAtTerminal()) {
    throw new UserError('unsafe', `not done without a confirmation: ${what}`, hint);
  }
  const { createInterface } = await import('node:readline/promises');
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const answer = await lines.question(`${what}\nType '${typed}' to go on: `);
    if (answer.trim() !== typed) throw new UserError('unsafe', 'nothing was changed');
  } finally {
    lines.close();
  }
}
