const protocol =
  'only for VRRP; the nodes of holdfast find each other over encrypted links of their own';
const announcements = 'holdfast repeats gratuitous ARP by itself, and when the link comes back';
const connections = 'connections through a farm end when another balancer takes over';
const process = "an option of keepalived's own processes";

/** Settings of an instance that have no counterpart, and why. */
const reasons: readonly (readonly [reason: string, names: string])[] = [
  [
    protocol,
    `virtual_router_id advert_int authentication version mcast_src_ip mcast_dst_ip unicast_src_ip unicast_peer
     unicast_fault_no_peer unicast_ttl check_unicast_src old_unicast_checksum down_timer_adverts lower_prio_no_advert
     higher_prio_send_advert skip_check_adv_addr strict_mode native_ipv6 track_src_ip accept vrf
     vmac_xmit_base`,
  ],
  [
    announcements,
    `garp_interval gna_interval garp_master_delay garp_master_repeat garp_lower_prio_delay garp_lower_prio_repeat garp_master_refresh_repeat
     garp_extra_if`,
  ],
  ['the address is set on the device itself, or on a macvlan device', 'use_ipvlan'],
  ['the removal of a floating address removes no other one', 'promote_secondaries'],
  [connections, 'lvs_sync_daemon_interface lvs_sync_daemon'],
  ['an address leaves a device without a carrier if another node has one', 'dont_track_primary'],
  ['the node accepts packets for its floating addresses', 'no_accept'],
  ['holdfast has no such event', 'notify_deleted'],
  [
    'the script for MASTER runs again after two nodes had the address',
    'notify_master_rx_lower_pri',
  ],
  [process, 'debug kernel_rx_buf_size linkbeat_use_polling notify_priority_changes'],
];

const byName: ReadonlyMap<string, string> = new Map(
  reasons.flatMap(([reason, names]) =>
    names.split(/\s+/).map((name): readonly [string, string] => [name, reason]),
  ),
);

export function reasonFor(name: string): string {
  return byName.get(name) ?? 'there is no counterpart';
}

/** For a setting in `global_defs` that is not about mail or users. */
export function globalReason(name: string): string {
  if (/notify_fifo/.test(name))
    return 'holdfast writes to no FIFO: give the instance a notify script';
  if (/^(?:startup|shutdown)_script/.test(name)) return 'run it from a systemd unit of its own';
  return byName.get(name.replace(/^vrrp_/, '')) ?? process;
}

const ownNetwork = 'it stays on its node: set it in the network configuration of that node';

/** Without these settings the network of a node is another one. */
export const networkSettings: RegExp = /^(?:static_|net_namespace$)/;

/** Blocks and settings at the top of the file that are left out as a whole. */
export const topReasons: ReadonlyMap<string, string> = new Map(
  Object.entries({
    SSL: 'the checks of a farm show no certificate, and accept each one',
    static_ipaddress: ownNetwork,
    static_routes: ownNetwork,
    static_rules: ownNetwork,
    track_group: ownNetwork,
    bfd_instance: 'BFD is not supported; the heartbeats find a lost node in about a second',
    garp_group: announcements,
    interface_up_down_delays: 'a change of the link has an effect immediately',
    linkbeat_interfaces: process,
    linkbeat_use_polling: process,
    net_namespace: 'holdfast sets addresses in the network namespace of its node',
    net_namespace_ipvs: process,
    namespace_with_ipsets: process,
    instance: process,
    use_pid_dir: process,
    child_wait_time: process,
  }),
);
