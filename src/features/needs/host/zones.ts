import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readText } from '../../../runtime/gate/proc.ts';
import { journal } from '../../../runtime/journal.ts';
import type { Trouble } from '../../../runtime/readiness/find-lacks.ts';
import type { Firewalld } from './firewalld.ts';

/** Keeps each device of holdfast in the zone of its parent, unless the administrator has bound it to a zone. */
export class Zones {
  readonly #firewalld: Firewalld;
  /** Lines `DEVICE ZONE`, by which the next agent knows the bindings of this one from those of the administrator. */
  readonly #file: string;
  readonly #bound: Map<string, string>;

  constructor(firewalld: Firewalld, runDirectory: string) {
    this.#firewalld = firewalld;
    this.#file = join(runDirectory, 'firewall-zones');
    const lines = [...(readText(this.#file) ?? '').matchAll(/^(\S+) (\S+)$/gm)];
    this.#bound = new Map(lines.map(([, device = '', zone = '']) => [device, zone]));
  }

  async follow(
    { device, parent }: { readonly device: string; readonly parent: string },
    mayBind: boolean,
  ): Promise<Trouble | undefined> {
    const firewalld = this.#firewalld;
    const own = await firewalld.zoneOf(device);
    if (own === undefined || (own !== '' && own !== this.#bound.get(device))) return undefined;
    const [below, usual] = await Promise.all([firewalld.zoneOf(parent), firewalld.defaultZone()]);
    if (below === undefined || usual === undefined) return undefined;
    const [present, wanted] = [own || usual, below || usual];
    if (present === wanted) return undefined;
    if (mayBind) await firewalld.bind(device, wanted);
    const found = await firewalld.zoneOf(device);
    if (found === undefined) return undefined;
    if (found === wanted) {
      this.#bound.set(device, wanted);
      this.#save();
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
      this.#bound.delete(device);
      this.#save();
    }
  }

  #save(): void {
    const lines = [...this.#bound].map(([device, zone]) => `${device} ${zone}\n`);
    if (lines.length === 0) rmSync(this.#file, { force: true });
    else writeFileSync(this.#file, lines.join(''));
  }
}
