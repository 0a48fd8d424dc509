import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Simulation } from '../../import/pacemaker/simulate.ts';
import { readPacemaker } from '../input/pacemaker-input.ts';
import { writeText } from '../input/saved-input.ts';
import { unreadable } from '../input/unreadable.ts';
import { UserError } from '../user-error.ts';

/**
 * The next actions of Pacemaker with a configuration and status; if asked, by way of the configuration that `import
 * pacemaker` makes of it.
 */
export async function simulatePacemaker(file: string, isImported: boolean): Promise<Simulation> {
  const nowS = Math.floor(Date.now() / 1000);
  const { simulateCib } = await import('../../import/pacemaker/simulate.ts');
  return readPacemaker(file, (text) => simulateCib(text, nowS, isImported));
}

/** Names of files with a Pacemaker configuration: `pe-input-12.bz2`, `cib.xml`. */
const cibName = /\.(?:xml|bz2|xml\.(?:gz|xz))$/;

/**
 * Writes a `.json` file with the answer for each configuration of a directory, also for invalid ones. Returns their
 * number.
 */
export async function simulatePacemakerFolder(
  folder: string,
  out: string,
  isImported: boolean,
): Promise<number> {
  const names = filesOf(folder).filter((name) => cibName.test(name));
  for (const name of names.toSorted()) {
    const result = await simulatePacemaker(join(folder, name), isImported).catch(unsupported);
    writeText(join(out, name.replace(cibName, '.json')), `${JSON.stringify(result)}\n`);
  }
  return names.length;
}

function filesOf(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch (cause) {
    throw unreadable(folder, cause);
  }
}

/** One bad file does not end a batch. */
function unsupported(error: unknown): Simulation {
  if (error instanceof UserError) return { unsupported: error.message };
  throw error;
}

export function pacemakerLines(result: Simulation): readonly string[] {
  if ('unsupported' in result) return [`cannot be simulated: ${result.unsupported}`];
  const { actions, initial, isStateless } = result;
  const assumed =
    isStateless === true
      ? [
          'the file has no status section: all nodes are assumed to be online, with no resources running',
        ]
      : [];
  if (actions.length === 0) {
    const isDown = !Object.values(initial.nodes).some((state) => state !== 'offline');
    return [...assumed, `no actions${isDown ? ': no node is online' : ''}`];
  }
  const lines = actions.map((change) => {
    const what = `${change.action} ${change.resource ?? ''}`.trim();
    const where = change.from === undefined ? change.node : `${change.from} -> ${change.node}`;
    const blocked = change.blocked === true ? ' (blocked)' : '';
    return `${what} on ${where}${blocked}`;
  });
  return [...assumed, ...lines];
}
