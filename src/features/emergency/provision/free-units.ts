import { join } from 'node:path';
import { UnitTies } from '../../../runtime/systemd/unit-ties.ts';
import type { RunMark } from '../host/run-marks.ts';
import { systemctl } from './systemctl.ts';

type Family = Pick<RunMark, 'unit' | 'parts'>;

/** Takes single units out of the cluster's protection, and puts them back. Only holdfast's own drop-ins change. */
export class FreeUnits {
  readonly #ties: UnitTies;

  constructor(runDirectory: string) {
    this.#ties = new UnitTies({
      gate: { pathWhileOpen: () => undefined },
      permitDirectory: join(runDirectory, 'units'),
      unitDirectory: '/run/systemd/system',
    });
  }

  partsOf(unit: string): readonly string[] {
    return this.#ties.tied().filter((it) => this.#ties.wholesOf(it).includes(unit));
  }

  async free(families: readonly Family[]): Promise<void> {
    const tied = families.flatMap(namesIn).filter((it) => this.#ties.hasAddition(it));
    // systemd may still call a unit active whose processes the heart has killed, and would not start it.
    const ended = tied.filter((it) => this.#ties.hasEndedWithLease(it));
    if (ended.length > 0) await systemctl('stop', '--', ...ended.map(withInstances));
    for (const name of families.flatMap(namesIn)) this.#ties.untie(name);
    // The drop-ins of the boot come back with each reload, and only ask for the permits.
    for (const { unit } of families) if (unit !== undefined) this.#ties.permit(unit);
    if (tied.length > 0) await systemctl('daemon-reload');
  }

  async stop(family: Family): Promise<void> {
    const { unit, parts } = family;
    if (unit === undefined) return;
    await systemctl('stop', '--', ...namesIn(family).map(withInstances));
    this.#ties.tie(unit, undefined);
    this.#ties.revoke(unit);
    for (const part of parts) this.#ties.tiePart(part, [unit], undefined);
    await systemctl('daemon-reload');
  }
}

function namesIn({ unit, parts }: Family): readonly string[] {
  return unit === undefined ? [] : [unit, ...parts];
}

/** systemctl refuses the name of a template. */
function withInstances(name: string): string {
  return name.replace('@.', '@*.');
}
