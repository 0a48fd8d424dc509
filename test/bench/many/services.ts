import { readFileSync } from 'node:fs';
import type { Lab } from '../../lab/lab.ts';

/** A systemd unit with an address. */
export interface Service {
  readonly name: string;
  readonly ip: string;
  readonly port: number;
}

/** The lab's own network is too small. The services have the first three quarters of 10.78.0.0/22, the hosts the last. */
export const PREFIX_LENGTH = 22;
export const SERVICES_MAX = 750;

export function servicesOf(count: number): readonly Service[] {
  return Array.from({ length: count }, (_, index) => ({
    name: `app${index + 1}`,
    ip: `10.78.${Math.floor(index / 250)}.${(index % 250) + 1}`,
    port: 9001 + index,
  }));
}

/** Gives each host the units and their network, and starts none of them. */
export async function installServices(lab: Lab, services: readonly Service[]): Promise<void> {
  const joining = (station: number): string =>
    `ip address add 10.78.3.${station}/${PREFIX_LENGTH} dev net0`;
  const server = readFileSync(new URL('server.pl', import.meta.url), 'utf8');
  const units = services.map(
    ({ name, port }) =>
      `printf '[Service]\\nExecStart=perl /srv/server.pl ${port}\\n' >${name}.service`,
  );
  await lab.execOutside(joining(254).split(' '));
  await Promise.all(
    lab.hosts.map(async (host, index) => {
      await host.writeFile('/srv/server.pl', server);
      await host.writeFile(
        '/etc/systemd/system/service-network.service',
        `[Unit]\nBefore=holdfast.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=${joining(index + 1)}\n[Install]\nWantedBy=multi-user.target\n`,
      );
      const script = ['cd /etc/systemd/system', ...units, 'systemctl enable --now service-network'];
      await host.execOrThrow(['sh', '-ec', script.join('\n')]);
    }),
  );
}
