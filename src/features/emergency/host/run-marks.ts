import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ResourceId } from '../../../model/ids.ts';
import { runHereFolder } from '../../../model/nodes/node-directories.ts';
import { formsOf } from '../../../runtime/gate/address-forms.ts';
import type { Device } from '../../../runtime/gate/devices.ts';
import { isAlive, processStat, readText } from '../../../runtime/gate/proc.ts';
import { replaceFile } from '../../../runtime/replace-file.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import type { EmergencyRun } from '../model/emergency-run.ts';

export interface RunMark extends EmergencyRun {
  /** The name that the command was given. */
  readonly service: string;
  /** The other units of the family, whose drop-ins were removed too. */
  readonly parts: readonly string[];
  readonly sinceMs: number;
  readonly command: readonly [pid: number, startTime: number];
}

/** The emergency runs of this boot, one file each. A mark is written before the start, and removed after the stop or the take-over. */
export class RunMarks {
  readonly #directory: string;

  constructor(runDirectory: string) {
    this.#directory = join(runDirectory, runHereFolder);
  }

  all(): readonly RunMark[] {
    const names = existsSync(this.#directory) ? readdirSync(this.#directory) : [];
    return names.flatMap((name) => (name.endsWith('.json') && this.#read(name)) || []);
  }

  of(resource: ResourceId): RunMark | undefined {
    return this.#read(`${resource}.json`);
  }

  set(mark: Omit<RunMark, 'command'>): void {
    const command = [process.pid, processStat(process.pid)?.startTime];
    mkdirSync(this.#directory, { recursive: true });
    replaceFile(
      join(this.#directory, `${mark.resource}.json`),
      JSON.stringify({ ...mark, command }),
    );
  }

  remove(resource: ResourceId): void {
    rmSync(join(this.#directory, `${resource}.json`), { force: true });
  }

  #read(name: string): RunMark | undefined {
    const path = join(this.#directory, name);
    const text = existsSync(path) ? readText(path) : undefined;
    return text === undefined ? undefined : JSON.parse(text);
  }
}

/** Whether the command that wrote a mark is still at work. */
export function isChanging({ command }: RunMark): boolean {
  return isAlive(...command);
}

export async function isRunning(
  { unit, addresses }: EmergencyRun,
  devices: readonly Device[],
): Promise<boolean> {
  if (unit === undefined) return addresses.every((place) => formsOf(place, devices).length > 0);
  return (await runProgram(['systemctl', 'is-active', '--', unit])).exitCode === 0;
}
