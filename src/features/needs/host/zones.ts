import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readText } from '../../../runtime/gate/proc.ts';
import { journal } from '../../../runtime/journal.ts';
import type { Trouble } from '../../../runtime/readiness/find-lacks.ts';
import { WorkQueue } from '../../../runtime/work-queue.ts';
import type { Firewalld } from './firewalld.ts';

/** Keeps each device of holdfast in the zone of its parent, unless the administrator has bound it to a zone. */
export class Zones {
  readonly #firewalld: Firewalld;
  /** Lines `DEVICE ZONE`, by which the next agent knows the bindings of this one from those of the administrator. */
  readonly #file: string;
  readonly #bound: Map<string, string>;
  readonly #saves = new WorkQueue();

  constructor(firewalld: Firewalld, stateDirectory: string) {
    this.#firewalld = firewalld;
    this.#file = join(stateDirectory, 'firewall-zones');
    const lines = [...(readText(this.#file) ?? '').matchAll(/^(\S+) (\S+)$/gm)];
    this.#bound = new Map(lines.map(([, device = '', zone = '']) => [device, zone]));
  }

  /** @param mayBind a binding that this node has made before is restored also without that right */
  async follow(
    { device, parent }: { readonly device: string; readonly parent: string },
    mayBind: boolean,
  ): Promise<Trouble | undefined> {
    const firewalld = this.#firewalld;
    const own = await firewalld.zoneOf(device);
    if (own === undefined || (own !== '' && own !== this.#bound.get(device))) return undefined;
    const [below, usual] = await Promise.all([firewalld.zoneOf(parent), firewalld.defaultZone()]);
    if (below === undefined || usual === undefined) return undefined;
    const present = own || usual;
    const wanted = below || usual;
    if (present === wanted) return undefined;
    // A device from an earlier release or from keepalived may have clients that rely on the default zone.
    if (this.#bound.has(device) || (mayBind && (await firewalld.covers(wanted, present))))
      await firewalld.bind(device, wanted);
    const found = await firewalld.zoneOf(device);
    if (found === undefined) return undefined;
    if (found === wanted) {
      this.#note(device, wanted);
      journal('info', `agent: ${device} is now in the zone ${wanted} of firewalld, like ${parent}`);
      return undefined;
    }
    return {
      text: `firewalld has ${parent} in the zone ${wanted} and ${device} in ${present}`,
      fix: `firewall-offline-cmd --zone=${wanted} --change-interface=${device} && firewall-cmd --reload`,
    };
  }

  /** Takes back the bindings of other devices, as soon as these are deleted. */
  async keepOnly(devices: readonly string[]): Promise<void> {
    for (const [device, zone] of this.#bound) {
      if (devices.includes(device) || existsSync(`/proc/sys/net/ipv4/conf/${device}`)) continue;
      await this.#firewalld.unbind(device, zone);
      this.#note(device, undefined);
    }
  }

  /** No repair waits for the disk. */
  #note(device: string, zone: string | undefined): void {
    if (this.#bound.get(device) === zone) return;
    if (zone === undefined) this.#bound.delete(device);
    else this.#bound.set(device, zone);
    const text = [...this.#bound].map((line) => `${line.join(' ')}\n`).join('');
    this.#saves
      .run(() => (text === '' ? rm(this.#file, { force: true }) : writeFile(this.#file, text)))
      .catch((error: unknown) => journal('warning', `agent: ${this.#file} is not saved: ${error}`));
  }
}
