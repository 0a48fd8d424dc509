// What a handover has on a host that does not end with the agent's process. packaging/after-stop removes the same.

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withNetwork } from '../../../runtime/kernel/network.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { isDrainRoute } from './drain-routes.ts';

/** It keeps the host from answering ARP for the addresses of its local routes, also if the agent is killed. */
export const lastingTable = 'arp holdfast_handover';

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
    if (!(await removeRoutes().catch(() => false))) return;
    const { kind } = await runProgram(['nft', `delete table ${lastingTable}`]);
    if (kind !== 'timed-out') rmSync(this.#note, { force: true });
  }
}

function removeRoutes(): Promise<boolean> {
  return withNetwork(async (network) => {
    const own = (await network.routes()).filter(isDrainRoute);
    const errors = await network.change(
      own.map((route) => ({ kind: 'route', verb: 'del', route })),
    );
    return errors.size === 0;
  });
}
