import type { Socket } from 'node:net';
import { LocalUsers, roleOfGroups } from '../../../runtime/service/local-users.ts';
import { type Clearance, clearanceOfRole, DISCOVERY_USER } from '../model/access.ts';

/** Follows what the groups of their users give to the clients on this host, so that `usermod` needs no new connection. */
export class LocalClients {
  readonly #users = new LocalUsers();
  readonly #clients = new Map<Socket, (clearance: Clearance) => void>();
  #age = '';

  /** Resolves after the first call of `onFound`. */
  add(socket: Socket, onFound: (clearance: Clearance) => void): Promise<void> {
    this.#clients.set(socket, onFound);
    socket.once('close', () => this.#clients.delete(socket));
    return this.#find(socket);
  }

  /** Call it every second. */
  look(): void {
    const { age } = this.#users;
    if (age === this.#age) return;
    this.#age = age;
    for (const socket of this.#clients.keys()) void this.#find(socket);
  }

  async #find(socket: Socket): Promise<void> {
    const groups = await this.#users.groupsOf(socket);
    const isDiscovery = groups.includes(DISCOVERY_USER);
    this.#clients.get(socket)?.(isDiscovery ? 'keys' : clearanceOfRole(roleOfGroups(groups)));
  }
}
