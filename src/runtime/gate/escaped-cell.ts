import type { InstanceId } from '../../model/ids.ts';
import type { Descendants, Trace } from './descendants.ts';
import type { Cell } from './gate.ts';
import { signalProcess } from './proc.ts';

/** The processes of an instance that were moved out of its cells. */
export class EscapedCell implements Cell {
  readonly name = 'escaped';
  readonly gate: undefined;
  readonly eventsFile: undefined;
  readonly fileName: string;
  readonly instance: InstanceId;
  readonly #descendants: Descendants;
  readonly #inside: () => readonly number[];

  /** @param inside the processes that are where they should be */
  constructor(instance: InstanceId, descendants: Descendants, inside: () => readonly number[]) {
    this.instance = instance;
    this.fileName = `escaped,${instance}`;
    this.#descendants = descendants;
    this.#inside = inside;
  }

  /** No process can enter it, because it was found and not created. */
  enter(): readonly [string, ...string[]] {
    return ['false'];
  }

  processes(): readonly number[] {
    return this.#outside(this.#descendants.of(this.#isMeant));
  }

  kill(): void {
    for (const pid of this.processes()) signalProcess(pid, 'SIGKILL');
  }

  remove(): boolean {
    return this.#outside(this.#descendants.tidy(this.#isMeant)).length === 0;
  }

  #outside(found: readonly number[]): readonly number[] {
    const inside = new Set(this.#inside());
    return found.filter((pid) => !inside.has(pid));
  }

  readonly #isMeant = ({ instance }: Trace): boolean => instance === this.instance;
}
