// What a handover has on a host that does not end with the agent's process. packaging/after-stop removes the same.

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../../../runtime/run-program.ts';

/** It keeps the host from answering ARP for the addresses of its local routes, also if the agent is killed. */
export const lastingTable = 'arp holdfast_handover';
/** The mark of holdfast's own routes. */
export const ownRoutes = 'table local proto 77';

export class Leftovers {
  readonly #note: string;

  constructor(runDirectory: string) {
    this.#note = join(runDirectory, 'handover');
  }

  get mayExist(): boolean {
    return existsSync(this.#note);
  }

  /** Call it before the first route or lasting rule. */
  note(): void {
    writeFileSync(this.#note, '');
  }

  /** The routes go first. If that fails, the note stays for another attempt. */
  async remove(): Promise<void> {
    const flush = (family: string): ReturnType<typeof runProgram> =>
      runProgram(['ip', family, 'route', 'flush', ...ownRoutes.split(' ')]);
    const [older] = await Promise.all([flush('-4'), flush('-6')]);
    if (older.exitCode !== 0) return;
    const { kind } = await runProgram(['nft', `delete table ${lastingTable}`]);
    if (kind !== 'timed-out') rmSync(this.#note, { force: true });
  }
}
