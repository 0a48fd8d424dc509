import { setTimeout as pause } from 'node:timers/promises';
import { LocalError } from '../../../provision/local-types.ts';
import { deletionOf, formsOf, permanentForm } from '../../../runtime/gate/address-forms.ts';
import { type NetworkChange, withNetwork } from '../../../runtime/kernel/network.ts';
import { Announcer } from '../../../runtime/resources/announcer.ts';
import { lookAtDevices } from '../../../runtime/resources/host-devices.ts';
import type { PlacedAddress } from '../model/emergency-run.ts';

/** The waits before each announcement: a packet may be lost. */
const announceWaitsMs = [0, 150, 500];

/** Sets addresses without a lifetime, as a disarmed cluster leaves them. */
export function setAddresses(places: readonly PlacedAddress[]): Promise<void> {
  return change(places.map((place) => ({ ...permanentForm(place), label: place.label })));
}

/** The newest goes first, because the kernel may remove secondary addresses together with their primary one. */
export async function removeAddresses(places: readonly PlacedAddress[]): Promise<void> {
  const devices = await lookAtDevices();
  await change(places.toReversed().flatMap((place) => formsOf(place, devices).map(deletionOf)));
}

/** Sends gratuitous ARP or neighbour advertisements. Returns the addresses for which none could be sent. */
export function announce(places: readonly PlacedAddress[]): Promise<readonly string[]> {
  return withNetwork(async (network) => {
    const announcer = new Announcer(network);
    const left = new Set(places);
    for (const waitMs of places.length === 0 ? [] : announceWaitsMs) {
      await pause(waitMs);
      for (const place of places)
        if ((await announcer.announce(place.device, [place.address])).size === 0)
          left.delete(place);
    }
    announcer.close();
    return [...left].map(({ address }) => address);
  });
}

async function change(changes: readonly NetworkChange[]): Promise<void> {
  const [error] = (await withNetwork((network) => network.change(changes))).values();
  if (error !== undefined)
    throw new LocalError('unavailable', `the kernel refuses the change of an address: ${error}`);
}
