import { listenAddresses } from '../../../../model/network/listen-addresses.ts';
import type { Guest } from '../../../../runtime/service/admission.ts';
import { hostAddresses, Listeners } from '../../../../runtime/service/listeners.ts';
import type { RareJournal } from '../../../../runtime/service/rare-journal.ts';
import type { TreeServer } from '../../../coordination/client/tree-connection.ts';
import type { CatalogNode } from '../../model/catalog.ts';
import { type DiscoveryRules, formerRules } from '../../model/discovery.ts';
import type { EtcdFile } from '../../model/etcd.ts';
import { isLocalWriter } from '../local-writers.ts';
import {
  allowsRemoteWrites,
  checkEncrypted,
  checkToken,
  checkWrite,
  type EtcdClient,
  logIn,
} from './access.ts';
import type { Call, CallAnswer } from './call.ts';
import { EtcdError } from './etcd-error.ts';
import { EtcdPort, type Exchange, sendJson } from './etcd-port.ts';
import { EtcdStore } from './etcd-store.ts';
import { answerOne, answerTransaction } from './key-calls.ts';
import { describeLease, grantLease, listLeases, renewLease, revokeLease } from './lease-calls.ts';
import { membersOf, numberOf } from './members.ts';
import { answerText, Message } from './message.ts';
import { readDelete, readPut, readRange } from './read-transaction.ts';
import { answerWatch } from './watch.ts';

/** The release of etcd whose answers these are. Clients choose their paths by it. */
const version = { etcdserver: '3.4.23', etcdcluster: '3.4.0' };

const calls: ReadonlyMap<string, (call: Call) => Promise<CallAnswer>> = new Map([
  ['kv/range', answerOne(readRange)],
  ['kv/put', answerOne(readPut)],
  ['kv/deleterange', answerOne(readDelete)],
  ['kv/txn', answerTransaction],
  ['lease/grant', grantLease],
  ['lease/keepalive', renewLease],
  ['lease/revoke', revokeLease],
  ['lease/timetolive', describeLease],
  ['lease/leases', listLeases],
]);
const leaseWrites: readonly string[] = ['lease/grant', 'lease/keepalive', 'lease/revoke'];

export interface EtcdServiceParts {
  readonly clusterId: string;
  /** This node. */
  readonly self: string;
  readonly nodes: () => readonly Pick<CatalogNode, 'node' | 'address'>[];
  /** Servers of the coordination service, that of this node first; undefined: the cluster has none. */
  readonly servers: () => readonly TreeServer[] | undefined;
  /** Without them, those of a cluster below `SAFE_DEFAULTS_LEVEL`. */
  readonly rules?: (() => DiscoveryRules | undefined) | undefined;
  readonly journal: Pick<RareJournal, 'warn'>;
}

/** The JSON interface of etcd 3 on one node. Its data is in the coordination service. */
export class EtcdService {
  readonly #parts: EtcdServiceParts;
  readonly #listeners = new Listeners();
  readonly #port: EtcdPort;
  readonly #store: EtcdStore;
  readonly #ids: object;
  #settings: EtcdFile;

  constructor(parts: EtcdServiceParts, settings: EtcdFile) {
    this.#parts = parts;
    this.#settings = settings;
    this.#store = new EtcdStore(parts.servers);
    // No `raft_term`: Patroni uses it to find servers with old data, and each answer here is confirmed by the leader.
    this.#ids = { cluster_id: numberOf(parts.clusterId), member_id: numberOf(parts.self) };
    this.#port = new EtcdPort({
      journal: parts.journal,
      isMember: (address) => parts.nodes().some((it) => it.address === address),
      answer: (exchange) => this.#answer(exchange),
    });
    this.#port.setTls(settings.tls);
    this.follow(settings);
  }

  /** Takes changed settings, and the addresses that this host has now. */
  follow(settings: EtcdFile): void {
    const differs = (part: (of: EtcdFile) => unknown): boolean =>
      JSON.stringify(part(settings)) !== JSON.stringify(part(this.#settings));
    if (differs(({ tls }) => tls)) this.#port.setTls(settings.tls);
    // A client that is no longer allowed must not keep its watch.
    if (differs(({ listen, users, tls }) => [listen, users, tls && [tls.authority]])) {
      this.#port.closeAll();
    }
    this.#settings = settings;
    const service = { name: 'etcd', port: settings.port, make: () => this.#port.server() };
    this.#listeners.follow(settings.listen, [service]);
  }

  async close(): Promise<void> {
    this.#listeners.close();
    this.#port.closeAll();
    await this.#store.close();
  }

  async #answer(exchange: Exchange): Promise<void> {
    const { request, response } = exchange;
    // Browsers send this with every POST, also to the site of the page. So any host name may be used.
    if (request.headers.origin !== undefined) {
      throw new EtcdError('denied', 'requests from web pages are refused');
    }
    const [path = ''] = (request.url ?? '').split('?');
    if (path === '/version') return sendJson(response, 200, answerText(version));
    if (path === '/health') {
      const isWell = await this.#store
        .repeatable((it) => it.refresh())
        .then(
          () => true,
          () => false,
        );
      return sendJson(response, isWell ? 200 : 503, answerText({ health: String(isWell) }));
    }
    const name = /^\/v3(?:beta)?\/(?:kv\/(?=lease\/))?(.+)$/.exec(path)?.[1];
    if (name === undefined || request.method !== 'POST') {
      const text =
        'holdfast answers POST below /v3/, the JSON interface of etcd 3. In patroni.yml, use `etcd3:` instead of `etcd:`';
      throw new EtcdError('missing', text);
    }
    const answer = await this.#call(name, exchange);
    if (answer !== undefined) sendJson(response, 200, answerText(answer));
  }

  /** Undefined: it is a watch, which writes its answer itself. */
  async #call(name: string, exchange: Exchange): Promise<CallAnswer | undefined> {
    const { request, response, guest, body } = exchange;
    const settings = this.#settings;
    const { localWrites, clearTextPasswords } = this.#parts.rules?.() ?? formerRules;
    // Patroni asks for the members first, so it is refused before it sends its password.
    if (!guest.isLocal && !clearTextPasswords) checkEncrypted(settings);
    const isOpen = localWrites || allowsRemoteWrites(settings);
    const client = await clientOf(guest, isOpen);
    const call: Call = {
      request: Message.parse(body),
      store: this.#store,
      checkWrite: () => checkWrite(settings, client),
      header: (revision) => ({ ...this.#ids, revision }),
    };
    if (name === 'cluster/member/list')
      return { header: this.#ids, members: this.#members(exchange) };
    if (name === 'auth/authenticate') {
      const user = call.request.text('name');
      const password = call.request.text('password');
      return { header: this.#ids, token: logIn(settings, this.#parts.clusterId, user, password) };
    }
    // As in etcd, the id of a lease is enough to renew it: Patroni does not log in again for this call.
    if (name !== 'lease/keepalive') checkToken(settings, request.headers.authorization);
    if (leaseWrites.includes(name)) call.checkWrite();
    if (name === 'watch') return void (await answerWatch(call, response));
    const answer = calls.get(name);
    if (answer !== undefined) return await answer(call);
    const text = `holdfast has no /v3/${name}; it has ${[...calls.keys(), 'watch'].join(', ')}`;
    throw new EtcdError('unimplemented', text);
  }

  #members({ request }: Exchange): readonly object[] {
    return membersOf(this.#settings, {
      self: this.#parts.self,
      nodes: this.#parts.nodes(),
      open: listenAddresses(this.#settings.listen, hostAddresses()),
      asked: request.socket.localAddress?.replace(/^::ffff:/, '') ?? '',
      host: request.headers.host,
    });
  }
}

/** `isOpen`: it does not matter which user a program on this host has. */
async function clientOf({ isLocal, socket }: Guest, isOpen: boolean): Promise<EtcdClient> {
  if (!isLocal) return 'remote';
  return isOpen || (await isLocalWriter(socket)) ? 'local-writer' : 'local-reader';
}
