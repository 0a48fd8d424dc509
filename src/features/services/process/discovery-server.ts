import { chmodSync, mkdirSync, rmSync } from 'node:fs';
import type { Server } from 'node:http';
import { createSecureContext, type SecureContext } from 'node:tls';
import type { HostAddress } from '../../../model/network/listen-addresses.ts';
import { journal } from '../../../runtime/journal.ts';
import { hostAddresses, Listeners, type Service } from '../../../runtime/service/listeners.ts';
import { RareJournal } from '../../../runtime/service/rare-journal.ts';
import { AlarmClock } from '../../../runtime/time/alarm-clock.ts';
import { type DiscoveryFile, listenOf, localSocket } from '../model/discovery.ts';
import { AgentLink } from './agent/agent-link.ts';
import { CatalogCopy } from './agent/catalog-copy.ts';
import { CurrentCatalog } from './agent/current-catalog.ts';
import { saveCatalog, savedCatalog } from './agent/saved-catalog.ts';
import { OwnServices } from './checks/own-services.ts';
import { BlockingReads } from './consul/blocking-reads.ts';
import { consulPart } from './consul/consul-part.ts';
import { datacentersPart, otherDatacenter } from './consul/datacenters.ts';
import { Registrar } from './consul/registrar.ts';
import { Rows } from './consul/rows.ts';
import { type DnsService, startDns } from './dns/dns-service.ts';
import { EtcdService } from './etcd/etcd-service.ts';
import type { HttpPart } from './http/call.ts';
import { LegacyClients } from './http/legacy-clients.ts';
import { closedText, httpParts } from './http/open-parts.ts';
import { DiscoveryHttp } from './http/server.ts';
import { KeyService } from './kv/key-service.ts';
import { kvPart } from './kv/kv-part.ts';
import { coordinationServers } from './kv/tree-link.ts';
import { nearestTo } from './nearness.ts';
import { pagePart } from './page/page-part.ts';
import { prometheusPart } from './prometheus-part.ts';
import { RoundTrips } from './round-trips.ts';
import { OtherSites } from './sites/other-sites.ts';
import { answersOf } from './sites/site-answers.ts';

/** A changed catalog is saved after this time, which is only needed if this process and the agent end together. */
const SAVE_AFTER_MS = 5000;

/** The discovery service of a node: a copy of the catalog, the checks of its programs, and the ports for clients. */
export class DiscoveryServer {
  #file: DiscoveryFile;
  readonly #copy: CatalogCopy;
  readonly #sites: OtherSites;
  readonly #link: AgentLink;
  readonly #legacy: LegacyClients;
  readonly #own: OwnServices;
  readonly #reads: BlockingReads;
  readonly #http: DiscoveryHttp;
  readonly #local: Server;
  readonly #keys: KeyService;
  readonly #roundTrips: RoundTrips;
  #dns: DnsService | undefined;
  #etcd: EtcdService | undefined;
  readonly #listeners = new Listeners();
  #addresses: readonly HostAddress[] = [];
  #https: { readonly text: string; readonly context: SecureContext } | undefined;
  #saving: NodeJS.Timeout | undefined;

  constructor(file: DiscoveryFile) {
    this.#file = file;
    const { node, clusterId, runDirectory, ownDirectory } = file;
    const clock = new AlarmClock();
    const rare = new RareJournal();
    const saved = savedCatalog(ownDirectory, clusterId);
    this.#copy = new CatalogCopy(() => clock.now(), saved?.copy);
    this.#sites = new OtherSites(this.#copy, runDirectory, () => clock.now());
    this.#link = new AgentLink(runDirectory);
    this.#legacy = new LegacyClients(
      () => this.#file.legacyHttp,
      () => this.#link.client(),
    );
    const common = { node, copy: this.#copy, link: this.#link };
    const registrations = saved?.registrations ?? [];
    this.#own = new OwnServices({ ...common, clock, journal: rare, registrations });
    this.#roundTrips = new RoundTrips(
      () => this.#link.links(),
      () => this.#dns?.refresh(),
    );
    this.#keys = new KeyService({
      self: node,
      view: this.#copy,
      copiedKeys: () => this.#file.copiedKeys,
      servers: () => coordinationServers(this.#file, this.#copy.catalog),
    });
    this.#reads = new BlockingReads(this.#copy, new CurrentCatalog(this.#link, this.#copy));
    this.#http = new DiscoveryHttp({
      begin: (path, query, resume) => this.#readsFor(path, query).begin(path, query, resume),
      parts: this.#parts(),
      tokens: () => this.#file.tokens,
      rules: () => this.#file.rules,
      names: () => ({
        nodes: [node, ...(this.#copy.catalog?.nodes ?? []).map((it) => it.node)],
        configured: this.#file.httpNames,
        domain: this.#file.domain,
      }),
      acceptsLegacy: (use) => this.#legacy.accepts(use),
      closedText: (path, address) => closedText(path, address, this.#file, this.#addresses),
      isMember: (address) =>
        this.#copy.catalog?.nodes.some((it) => it.address === address) === true,
      journal: rare,
    });
    this.#local = this.#http.server(true);
    this.#copy.onChange(() => {
      this.#saving ??= setTimeout(() => this.#save(), SAVE_AFTER_MS);
    });
  }

  /** Resolves when programs on this host can ask. */
  async start(): Promise<void> {
    const { ownDirectory } = this.#file;
    await this.#legacy.prepare();
    // Under systemd it exists.
    mkdirSync(ownDirectory, { recursive: true, mode: 0o755 });
    const socket = localSocket(ownDirectory);
    rmSync(socket, { force: true });
    await new Promise<void>((resolve, reject) => {
      this.#local.once('error', reject);
      this.#local.listen(socket, () => resolve());
    });
    // As the port on the loopback device, which every user of the host reaches. A write asks who that is.
    chmodSync(socket, 0o666);
    void this.#link.follow(this.#copy);
    this.follow(this.#file);
  }

  /** Takes changed settings, and the addresses that this host has now. */
  follow(file: DiscoveryFile): void {
    this.#file = file;
    this.#sites.follow(file.sites ?? []);
    const make = (): Server => this.#http.server();
    this.#addresses = hostAddresses();
    const forHttp = httpParts.flatMap((part) => listenOf(file, part));
    const http = { name: 'HTTP', port: file.httpPort, make };
    this.#listeners.follow(forHttp, [http, ...this.#followHttps(file)]);
    const { dnsPort: port, domain, node: self } = file;
    const settings = { listen: listenOf(file, 'dns'), port, domain, self };
    if (this.#dns === undefined)
      this.#dns = startDns(this.#copy, settings, this.#roundTrips.between, this.#sites);
    else this.#dns.follow(settings);
    this.#followEtcd(file);
  }

  end(): void {
    this.#link.end();
    this.#own.end();
    this.#sites.close();
    this.#listeners.close();
    this.#local.close();
    this.#dns?.close();
    this.#roundTrips.stop();
    void this.#keys.close();
    void this.#etcd?.close();
    this.#save();
  }

  /** A new certificate is for the connections to come. */
  #followHttps({ tls }: DiscoveryFile): readonly Service[] {
    if (tls === undefined) return [];
    const { port, certificate: cert, key } = tls;
    const text = `${cert}${key}`;
    if (this.#https?.text !== text) {
      this.#https = { text, context: createSecureContext({ cert, key }) };
    }
    const make = (): Server => this.#http.server(false, () => this.#https?.context);
    return [{ name: 'HTTPS', port, make }];
  }

  #followEtcd({ etcd, clusterId, node: self }: DiscoveryFile): void {
    if (etcd === undefined) {
      void this.#etcd?.close();
      this.#etcd = undefined;
    } else if (this.#etcd === undefined) {
      const nodes = () => this.#copy.catalog?.nodes ?? [];
      const servers = () => coordinationServers(this.#file, this.#copy.catalog);
      const rules = () => this.#file.rules;
      const parts = { clusterId, self, nodes, servers, rules, journal: new RareJournal() };
      this.#etcd = new EtcdService(parts, etcd);
    } else this.#etcd.follow(etcd);
  }

  #readsFor(path: string, query: URLSearchParams): BlockingReads {
    const site = this.#sites.named(otherDatacenter(path, query, this.#copy) ?? '');
    return site === undefined ? this.#reads : answersOf(site).context.reads;
  }

  /** Each part answers its own paths. */
  #parts(): readonly HttpPart[] {
    const { node } = this.#file;
    const copy = this.#copy;
    const own = this.#own;
    const link = this.#link;
    const consul = consulPart({
      node,
      copy,
      own,
      reads: this.#reads,
      rows: new Rows(copy),
      sites: () => this.#sites.all.map(({ name }) => name),
      elsewhere: (service) => this.#sites.elsewhere(service).map((it) => answersOf(it).context),
      registrar: new Registrar({ node, copy, link, own }),
      order: (instances, near) => {
        const { catalog } = copy;
        if (near === null || catalog === undefined) return instances;
        return nearestTo(near, node, instances, catalog, this.#roundTrips.between);
      },
    });
    const page = pagePart(() => link.client(), copy);
    return [
      datacentersPart(copy, (name) => {
        const site = this.#sites.named(name);
        return site && (site.copy.catalog === undefined ? 'unheard' : answersOf(site).part);
      }),
      consul,
      kvPart(this.#keys),
      prometheusPart(copy),
      (call) => (this.#file.page ? page(call) : undefined),
    ];
  }

  #save(): void {
    clearTimeout(this.#saving);
    this.#saving = undefined;
    const copy = this.#copy.save();
    if (copy === undefined) return;
    try {
      saveCatalog(this.#file.ownDirectory, { copy, registrations: this.#own.registrations });
    } catch (error) {
      journal('warning', `the copy of the catalog cannot be saved: ${error}`);
    }
  }
}
