import { isIPv6 } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { endText } from '../../../base/program-end.ts';
import { LocalError } from '../../../provision/local-types.ts';
import { formsOf } from '../../../runtime/gate/address-forms.ts';
import { arpFunctions } from '../../../runtime/resources/arping.ts';
import { FrameAnnouncer } from '../../../runtime/resources/frame-announcer.ts';
import { FrameHelper } from '../../../runtime/resources/frame-helper.ts';
import { lookAtDevices } from '../../../runtime/resources/host-devices.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import type { PlacedAddress } from '../model/emergency-run.ts';

/** The waits before each announcement: a packet may be lost. */
const announceWaitsMs = [0, 150, 500];

/** Sets addresses without a lifetime, as a disarmed cluster leaves them. */
export function setAddresses(places: readonly PlacedAddress[]): Promise<void> {
  return ip(
    places.map(({ address, prefix, device, label }) => {
      const rest = isIPv6(address) ? '0 nodad' : `forever${label ? ` label ${label}` : ''}`;
      return `addr replace ${address}/${prefix} dev ${device} valid_lft forever preferred_lft ${rest}`;
    }),
  );
}

/** The newest goes first, because the kernel may remove secondary addresses together with their primary one. */
export async function removeAddresses(places: readonly PlacedAddress[]): Promise<void> {
  const devices = await lookAtDevices();
  const forms = places.toReversed().flatMap((place) => formsOf(place, devices));
  await ip(
    forms.map(({ address, prefix, device }) => `addr del ${address}/${prefix} dev ${device}`),
  );
}

/** Sends gratuitous ARP or neighbour advertisements. Returns the addresses for which none could be sent. */
export async function announce(places: readonly PlacedAddress[]): Promise<readonly string[]> {
  const helper = new FrameHelper();
  const frames = new FrameAnnouncer(helper);
  const left = new Set(places);
  // The helper does not keep a process alive.
  const alive = setInterval(() => {}, 1000);
  try {
    helper.start();
    for (const waitMs of places.length === 0 ? [] : announceWaitsMs) {
      await pause(waitMs);
      for (const place of places) if (await isSent(frames, place)) left.delete(place);
    }
    return [...left].map(({ address }) => address);
  } finally {
    clearInterval(alive);
    helper.close();
  }
}

async function isSent(
  frames: FrameAnnouncer,
  { device, address }: PlacedAddress,
): Promise<boolean> {
  const failures = await frames.announce(device, [address]);
  if (failures !== undefined || isIPv6(address)) return failures?.size === 0;
  const script = `${arpFunctions}announce_arp request "$@"`;
  return (await runProgram(['sh', '-c', script, 'sh', device, address])).exitCode === 0;
}

async function ip(commands: readonly string[]): Promise<void> {
  if (commands.length === 0) return;
  const end = await runProgram(['ip', '-batch', '-'], { input: `${commands.join('\n')}\n` });
  if (end.exitCode !== 0) throw new LocalError('unavailable', endText(end));
}
