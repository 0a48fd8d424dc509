import type { Host } from './host.ts';

/** The ports at which a host listens, also on its loopback device: `tcp 80`, `udp 7400`. */
export async function openPorts(host: Host): Promise<readonly string[]> {
  const lines = (await host.execOrThrow(['ss', '-Hlntu'])).trim().split('\n');
  const ports = lines.map((line) => {
    const [protocol, , , , local = ''] = line.split(/\s+/);
    return `${protocol} ${local.split(':').at(-1)}`;
  });
  return [...new Set(ports)].toSorted();
}
