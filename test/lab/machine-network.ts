import { type LabPlan, linkNumbers, stationAddress, stationAddress6 } from './topology.ts';

/**
 * Who gives a machine its addresses: the lab, from outside, or one of the programs that do it on real servers.
 * `dhcp` is ifupdown with dhclient; the lease comes from a server that the test starts (`dhcp-server.ts`).
 */
export const machineNetworks = [
  'lab',
  'ifupdown',
  'dhcp',
  'networkd',
  'netplan',
  'network-manager',
] as const;
export type MachineNetwork = (typeof machineNetworks)[number];

/** The Debian packages that each of them needs. */
export const networkPackages: Readonly<Record<MachineNetwork, readonly string[]>> = {
  lab: [],
  ifupdown: ['ifupdown'],
  dhcp: ['ifupdown', 'isc-dhcp-client'],
  networkd: ['systemd'],
  netplan: ['netplan.io', 'udev'],
  'network-manager': ['network-manager'],
};

/** The command with which an administrator restarts the network of such a machine. */
export const networkRestart: Readonly<Record<MachineNetwork, readonly string[]>> = {
  lab: ['true'],
  ifupdown: ['systemctl', 'restart', 'networking'],
  dhcp: ['systemctl', 'restart', 'networking'],
  networkd: ['systemctl', 'restart', 'systemd-networkd'],
  netplan: ['netplan', 'apply'],
  'network-manager': ['systemctl', 'restart', 'NetworkManager'],
};

/** The command that takes all interfaces of such a machine down and up again, where its restart does not. */
export const networkCycle: Readonly<Record<MachineNetwork, readonly string[]>> = {
  ...networkRestart,
  'network-manager': ['sh', '-c', 'nmcli networking off && nmcli networking on'],
};

/** A file of a machine's disk; `link` instead of `text` makes a symbolic link. */
export interface DiskFile {
  readonly path: string;
  readonly text?: string;
  readonly link?: string;
  readonly mode?: number;
}

/** The configuration that an administrator would write for the addresses that the lab's plan has for a host. */
export function networkFiles(plan: LabPlan, host: string): readonly DiskFile[] {
  const links = linkNumbers(plan).map((link) => ({
    device: `net${link}`,
    address: `${stationAddress(plan, host, link)}/24`,
    address6: `${stationAddress6(plan, host, link)}/64`,
  }));
  switch (plan.network ?? 'lab') {
    case 'lab':
      return [];
    case 'ifupdown':
    case 'dhcp':
      return [{ path: 'etc/network/interfaces', text: interfacesText(links, plan.network) }];
    case 'networkd':
      return [
        ...links.map(({ device, address, address6 }) => ({
          path: `etc/systemd/network/50-${device}.network`,
          text: `[Match]\nName=${device}\n\n[Network]\nAddress=${address}\nAddress=${address6}\nIPv6AcceptRA=no\n`,
        })),
        {
          path: 'etc/systemd/system/multi-user.target.wants/systemd-networkd.service',
          link: '/lib/systemd/system/systemd-networkd.service',
        },
      ];
    case 'netplan':
      return links.map(({ device, address, address6 }) => ({
        path: `etc/netplan/50-${device}.yaml`,
        text: `network:\n  version: 2\n  ethernets:\n    ${device}:\n      addresses: ["${address}", "${address6}"]\n      accept-ra: false\n`,
        mode: 0o600,
      }));
    case 'network-manager':
      return links.map(({ device, address, address6 }) => ({
        path: `etc/NetworkManager/system-connections/${device}.nmconnection`,
        text: `[connection]
id=${device}
type=ethernet
interface-name=${device}

[ipv4]
method=manual
address1=${address}

[ipv6]
method=manual
address1=${address6}
`,
        mode: 0o600, // NetworkManager ignores a profile that others may read.
      }));
  }
}

interface Link {
  readonly device: string;
  readonly address: string;
  readonly address6: string;
}

function interfacesText(links: readonly Link[], network: MachineNetwork | undefined): string {
  const stanzas = links.map(({ device, address, address6 }) =>
    [
      `auto ${device}`,
      network === 'dhcp'
        ? `iface ${device} inet dhcp`
        : `iface ${device} inet static\n    address ${address}`,
      `iface ${device} inet6 static\n    address ${address6}\n    accept_ra 0`,
    ].join('\n'),
  );
  return `${['auto lo\niface lo inet loopback', ...stanzas].join('\n\n')}\n`;
}
