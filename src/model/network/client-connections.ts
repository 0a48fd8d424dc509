/** Maximum number of connections that a node reports, for all its addresses together. */
export const CONNECTIONS_MAX = 32_768;

/** A TCP connection of a floating address: `PORT PEER PEER-PORT`, such as `5432 192.0.2.7 40112`. */
export type Connection = string;

/** Connections by the `addressIdentity` of their floating address. */
export type Connections = ReadonlyMap<string, ReadonlySet<Connection>>;

export function connectionOf(port: string, peer: string, peerPort: string): Connection {
  return [port, peer, peerPort].join(' ');
}

export function endsOf(connection: Connection): {
  readonly port: number;
  readonly peer: string;
  readonly peerPort: number;
} {
  const [port, peer = '', peerPort] = connection.split(' ');
  return { port: Number(port), peer, peerPort: Number(peerPort) };
}
