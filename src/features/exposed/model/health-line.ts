import { addressText } from '../../../model/network/address-port.ts';
import { DNS_PORT, type Place } from '../model.ts';
import type { WatchedServer } from './watched-servers.ts';

/** MariaDB and MySQL block a host after `max_connect_errors` connections without a login. */
const MYSQL_PORT = 3306;

/**
 * A value of `health` that passes as long as the port works. It is the port and no URL, because a page may answer `/` with
 * 403 or 404.
 */
export function healthLine(place: Place, { floating }: WatchedServer): string {
  if (place.port === MYSQL_PORT) return 'mariadb-admin ping || mysqladmin ping';
  const isFirst = place.address === floating[0]?.address;
  // A DNS server may accept TCP connections while its clients, which use UDP, get no answer.
  if (place.port === DNS_PORT) return isFirst ? 'dns' : `dns://${addressText(place)}`;
  return isFirst ? String(place.port) : addressText(place);
}
