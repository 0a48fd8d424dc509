/** The value of a file below /proc/sys; undefined: this kernel or device has none. */
export type ReadSetting = (path: string) => string | undefined;

export interface KernelSetting {
  /** Below /proc/sys: `net/ipv4/ip_forward`. */
  readonly path: string;
  readonly value: string;
  /** Whether the host needs no change, although it has another value. */
  readonly unless?: (read: ReadSetting) => boolean;
}

/** The name sorts after `99-sysctl.conf`, and the last file wins at a boot. */
const lastingFile = '/etc/sysctl.d/zz-holdfast.conf';

/** The present value, if that is wrong. */
export function wrongValue(setting: KernelSetting, read: ReadSetting): string | undefined {
  const found = read(setting.path);
  return found === setting.value || setting.unless?.(read) ? undefined : found;
}

/** The name for sysctl(8), in which a slash stands for the dot of a device: `net.ipv4.conf.eth0/10.rp_filter`. */
export function settingName(path: string): string {
  return path.replace(/[./]/g, (mark) => (mark === '.' ? '/' : '.'));
}

/** The command that changes a setting now and at each boot. */
export function settingCommand({ path, value }: KernelSetting): string {
  const word = value.includes(' ') ? `'${value}'` : value;
  return `sysctl -w ${settingName(path)}=${word} >> ${lastingFile}`;
}

/** The settings of the macvlan device of a virtual MAC, and of the device below it. */
export function macSettings(
  device: string,
  parent: string,
  hasIpv6: boolean,
): readonly KernelSetting[] {
  const own = `net/ipv4/conf/${device}`;
  const below = `net/ipv4/conf/${parent}`;
  const ofIpv6 = hasIpv6 ? ['accept_ra', 'accept_dad', 'disable_ipv6'] : [];
  return [
    // By default Linux answers ARP for each of its addresses on each device, so clients would learn both MAC addresses.
    {
      path: `${below}/arp_ignore`,
      value: '1',
      unless: (read) => read(`${below}/arp_ignore`) !== '0',
    },
    // The requests of the parent must not name a floating address as their sender.
    { path: `${below}/arp_announce`, value: '2' },
    { path: `${own}/arp_ignore`, value: '1' },
    // Answers leave by the parent, so a filter that asks for the way back would drop requests and ARP.
    { path: `${own}/rp_filter`, value: '2' },
    { path: `${own}/arp_filter`, value: '0' },
    {
      path: `${own}/forwarding`,
      value: '1',
      unless: (read) => read(`${below}/forwarding`) !== '1',
    },
    ...ofIpv6.map((name) => ({ path: `net/ipv6/conf/${device}/${name}`, value: '0' })),
  ];
}
