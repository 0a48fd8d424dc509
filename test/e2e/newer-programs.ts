import type { Host } from '../lab/host.ts';
import { machineImage } from '../lab/machine-image.ts';

/** Lays `/usr` of Debian 13 over that of a host, with BIRD 3, conntrackd, FRR and HAProxy. Returns the root of that system. */
export async function mountNewerPrograms(host: Host): Promise<string> {
  const packages = ['bird3', 'conntrackd', 'frr', 'haproxy'];
  const image = await machineImage(console.error, { release: 'trixie', packages });
  const layers = `lowerdir=${image}/usr:/usr`;
  await host.execOrThrow(['mount', '-n', '-t', 'overlay', 'overlay', '-o', layers, '/usr']);
  return image;
}
