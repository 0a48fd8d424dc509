import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { InstanceId } from '../../model/ids.ts';
import { readText } from './proc.ts';

/**
 * own: the cluster runs it. bare: the cluster has released it, and it had no process. units: the same, and its agent had started
 * systemd units.
 */
export type Origin = 'own' | 'bare' | 'units';

/** Remembers for this boot which instances the cluster has started on this host. Any other one that runs was started outside. */
export class Origins {
  readonly #directory: string;
  readonly #known = new Map<InstanceId, Origin>();

  constructor(runDirectory: string) {
    this.#directory = join(runDirectory, 'origins');
  }

  of(instance: InstanceId): Origin | undefined {
    const origin =
      this.#known.get(instance) ?? (readText(this.#path(instance)) as Origin | undefined);
    if (origin !== undefined) this.#known.set(instance, origin);
    return origin;
  }

  set(instance: InstanceId, origin: Origin | undefined): void {
    if (this.of(instance) === origin) return;
    if (origin === undefined) this.#known.delete(instance);
    else this.#known.set(instance, origin);
    try {
      if (origin === undefined) return rmSync(this.#path(instance), { force: true });
      mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
      writeFileSync(this.#path(instance), origin);
    } catch {
      // A full run directory must not let an operation fail. Only the next agent lacks the record.
    }
  }

  #path(instance: InstanceId): string {
    return join(this.#directory, encodeURIComponent(instance));
  }
}
