import { addressText } from '../../../model/network/address-port.ts';
import type { Place } from '../model.ts';
import type { WatchedServer } from './watched-servers.ts';

/** MariaDB and MySQL block a host after `max_connect_errors` connections without a login. */
const MYSQL_PORT = 3306;

/**
 * A value of `health` that passes as long as the port works. It is the port and no URL, because a page may answer `/` with
 * 403 or 404.
 */
export function healthLine(place: Place, { floating }: WatchedServer): string {
  if (place.port === MYSQL_PORT) return 'mariadb-admin ping || mysqladmin ping';
  return place.address === floating[0]?.address ? String(place.port) : addressText(place);
}
