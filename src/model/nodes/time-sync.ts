import { apt } from '../package-manager/apt.ts';
import type { PackageManager } from '../package-manager/package-manager.ts';

/** Synchronizes the clock of a host. The first command fails where no NTP service is installed. */
export function synchronizeClock(manager: PackageManager): string {
  const enable = 'timedatectl set-ntp true';
  // Debian's package starts its service.
  if (manager === apt) return `${enable} || apt install systemd-timesyncd`;
  return `${enable} || { ${manager.hint('systemd-timesyncd')} && ${enable}; }`;
}

/** For a host whose distribution is not known. RHEL and SUSE come with an NTP service, so the first command is enough. */
export const SYNCHRONIZE_CLOCK: string = synchronizeClock(apt);

/** Wall clocks that differ by less count as agreeing, so the others do not outvote such a leader. A delayed report is not that old. */
export const CLOCKS_AGREE_MS = 300_000;
