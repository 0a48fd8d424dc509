const webServers =
  'nginx openresty haproxy apache2 httpd lighttpd caddy traefik envoy varnishd:varnish squid pound hitch';

/**
 * Servers that write no shared data and that nothing else on a host depends on, so that the cluster may run them: the names of
 * their processes, each with its unit if that has another name.
 */
const servers = `${webServers}
  named unbound dnsmasq dnsdist coredns pdns_server:pdns pdns_recursor:pdns-recursor pihole-FTL AdGuardHome
  proxysql pgbouncer maxscale freeradius radiusd`;

const units: ReadonlyMap<string, string> = new Map(
  servers.split(/\s+/).flatMap((entry) => {
    const [process = '', unit = process] = entry.split(':');
    return [
      [process, unit],
      [unit, unit],
    ];
  }),
);

/** The unit for the name of a process or unit; undefined: it is none of these servers. */
export function serverUnit(name: string): string | undefined {
  return units.get(name);
}

/** Whether a process or unit is a web server or a proxy for one. */
export function isWebServer(name: string): boolean {
  return webServers.split(/[ :]/).includes(name);
}
