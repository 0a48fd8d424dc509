import type { Catalog, ServiceInstance } from '../../../../src/features/services/model/catalog.ts';
import type { RegisteredCheck } from '../../../../src/features/services/model/registration.ts';
import { catalogOf } from '../../../../src/features/services/state/catalog.ts';
import { services } from '../../../../src/features/services/state.ts';
import { type InstanceId, linkId, type NodeId } from '../../../../src/model/ids.ts';
import type { Reason } from '../../../../src/model/reason.ts';
import type { OrderAction } from '../../../../src/model/status.ts';
import { FEATURE_LEVEL } from '../../../../src/model/version.ts';
import type { LeaderAround } from '../../../../src/sections/section.ts';
import { configOf } from '../../../cli/support/status-fixture.ts';
import { FakeContext } from '../../../core/node/fake-context.ts';
import { alpha, beta, gamma, StoreWorld } from '../../../core/store/store-world.ts';

export const shop = `cluster: shop
nodes: { alpha: { attributes: { site: north } } }
resources:
  ip: { agent: address, with: { ip: 192.0.2.10/24 } }
  web: { agent: process, with: { command: /usr/sbin/web } }
  app: { agent: process, with: { command: /usr/sbin/app } }
  db: { agent: "ocf:heartbeat:pgsql" }
groups:
  site: { members: [ip, web] }
clones:
  apps: { of: app }
  postgres: { of: db, promotable: true }
services:
  web: { of: site, port: 80, tags: [http], weight: 5 }
  app: { of: apps, port: 8080 }
  db: { of: postgres, port: 5432 }
  primary: { of: promoted postgres, port: 5432 }
  ldap: { at: [192.0.2.31:389] }
`;

/** A cluster of three nodes with services; its state is a real one. */
export class ServicesWorld extends StoreWorld {
  constructor(text: string = shop) {
    super(configOf(text));
    [alpha, beta, gamma].forEach((node, i) => {
      const host = `10.0.0.${i + 1}`;
      const addresses = [{ link: linkId('net0'), host, port: 7400 }];
      this.apply({ kind: 'add-node', node, addresses, tokenId: undefined });
      const previous = this.incarnation(node);
      this.apply({ kind: 'join', node, previous, addresses, selfStopMs: 500, version: '1' });
    });
  }

  get catalog(): Omit<Catalog, 'version'> {
    const { config, clusterId } = this.state;
    if (config === undefined) throw new Error('there is no configuration');
    const held = this.state.sections.of(services);
    return catalogOf({ clusterId, config, facts: this.state.facts(), services: held });
  }

  instancesOf(service: string): readonly ServiceInstance[] {
    return this.catalog.instances.filter((instance) => instance.service === service);
  }

  /** `alpha passing`, `beta critical: web is starting: …` for each instance. */
  linesOf(service: string): readonly string[] {
    return this.instancesOf(service).map(({ node, status, checks }) => {
      const output = checks.find((check) => check.status === status)?.output ?? '';
      return `${node ?? 'outside'} ${status}${output === '' ? '' : `: ${output}`}`;
    });
  }

  orderBecause(action: OrderAction, instance: InstanceId, node: NodeId, reason: Reason): number {
    const incarnation = this.incarnation(node);
    const order = { instance, node, incarnation, action, takeover: false, reason };
    this.apply({ kind: 'order', decision: 1, orders: [order] });
    const last = [...this.state.orders()].at(-1);
    if (last === undefined) throw new Error('the order was refused');
    return last.id;
  }

  /** A request as the leader handles it; the message of a refusal, or whether it was a log entry. */
  ask(request: string, body: Readonly<Record<string, unknown>>): string | boolean {
    const spec = services.requests[request];
    const { config } = this.state;
    if (spec?.kind !== 'write' || config === undefined) throw new Error(`no write ${request}`);
    const around = { leader: undefined, config, level: this.state.level, wallMs: 0, by: 'ann' };
    const write = spec.write(this.state.sections.of(services), body, around);
    if (write.kind === 'refuse') return write.message;
    if (write.kind === 'unchanged') return false;
    const { command } = write;
    const outcome = this.apply({ kind: 'section', section: 'services', command, by: 'ann' });
    return outcome.kind === 'refused' ? outcome.message : true;
  }

  /** What the leader's clock of the section sees. */
  around(now: number): LeaderAround {
    const fake = new FakeContext();
    const { config } = this.state;
    if (config === undefined) throw new Error('there is no configuration');
    return {
      now: now as typeof fake.now,
      wallMs: now,
      config,
      lastEvent: this.state.lastEvent,
      members: () => this.state.members(),
      voters: () => [],
      eventsAfter: () => [],
      changed: 0,
      level: FEATURE_LEVEL,
      place: () => [],
    };
  }
}

export function heartbeat(over: Partial<RegisteredCheck> = {}): RegisteredCheck {
  const kind = { kind: 'heartbeat', ttlMs: 10_000 } as const;
  return {
    id: 'ttl',
    name: 'heartbeat',
    kind,
    status: 'passing',
    output: '',
    incarnation: 1,
    ...over,
  };
}
