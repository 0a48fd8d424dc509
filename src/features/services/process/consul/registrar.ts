import { setTimeout as pause } from 'node:timers/promises';
import { ClusterError } from '../../../../client/cluster-error.ts';
import type { NodeId } from '../../../../model/ids.ts';
import type { RegisteredCheck, Registration } from '../../model/registration.ts';
import { type AgentLink, mayPass } from '../agent/agent-link.ts';
import type { CatalogCopy } from '../agent/catalog-copy.ts';
import type { OwnServices } from '../checks/own-services.ts';
import { Refusal } from '../http/refusal.ts';
import type { GivenCheck, GivenService } from './read-service.ts';

/** Longer than a restart of the agent and an election. */
const PATIENCE_MS = 10_000;
const AGAIN_MS = 250;
/** The wait until this copy shows a change that the cluster has made. */
const SEEN_MS = 1000;
/** A check that is critical until the maintenance ends. Nothing reports it, so its time must be long. */
const maintenanceKind = { kind: 'heartbeat', ttlMs: 30 * 86_400_000 } as const;

export interface RegistrarParts {
  readonly node: NodeId;
  readonly copy: CatalogCopy;
  readonly link: AgentLink;
  readonly own: OwnServices;
}

/** Registers the programs of this node with the cluster. */
export class Registrar {
  readonly #parts: RegistrarParts;

  constructor(parts: RegistrarParts) {
    this.#parts = parts;
  }

  /** Checks that were registered on their own remain, and each check keeps its status unless the client names one. */
  register({ checks, ...service }: GivenService): Promise<void> {
    const { own, node } = this.#parts;
    const before = own.registration(service.id);
    const usual = `service:${service.id}`;
    const others = (before?.checks ?? []).filter(
      ({ id }) =>
        id !== usual && !id.startsWith(`${usual}:`) && !checks.some((check) => check.id === id),
    );
    const given = checks.map((check) => this.#complete(check, before));
    return this.#store({ ...service, node, checks: [...given, ...others] });
  }

  addCheck(id: string, check: GivenCheck): Promise<void> {
    const before = this.#known(id);
    const others = before.checks.filter((item) => item.id !== check.id);
    return this.#store({ ...before, checks: [...others, this.#complete(check, before)] });
  }

  removeCheck(id: string, check: string): Promise<void> {
    const before = this.#known(id);
    return this.#store({ ...before, checks: before.checks.filter((item) => item.id !== check) });
  }

  /** Clients do not get the instance until this is called without a reason. */
  async maintain(id: string, reason: string | undefined): Promise<void> {
    const check = `_service_maintenance:${id}`;
    if (reason === undefined) return await this.removeCheck(id, check);
    const name = 'Service Maintenance Mode';
    const common = { id: check, name, kind: maintenanceKind, status: 'critical' } as const;
    await this.addCheck(id, { ...common, output: reason });
  }

  async deregister(id: string): Promise<void> {
    this.#known(id);
    const { node, own } = this.#parts;
    await this.#change('deregister', { node, id });
    own.changed(id, undefined);
  }

  #known(id: string): Registration {
    const { own, copy, node } = this.#parts;
    const found = own.registration(id);
    if (found !== undefined) return found;
    const isOfCluster = copy.catalog?.instances.some(
      (item) => item.node === node && item.id === id,
    );
    throw isOfCluster
      ? new Refusal(403, `the cluster itself runs "${id.slice(0, 100)}": holdfast resource stop`)
      : new Refusal(
          404,
          `Unknown service ID "${id.slice(0, 100)}": no program on ${node} has registered it`,
        );
  }

  #complete(
    { status, output, ...check }: GivenCheck,
    before: Pick<Registration, 'id' | 'checks'> | undefined,
  ): RegisteredCheck {
    const { own, copy, node } = this.#parts;
    const incarnation = copy.nodeOf(node)?.incarnation ?? 0;
    const isKnown = before?.checks.some(({ id }) => id === check.id) === true;
    const known = isKnown ? own.resultOf(before, check.id) : undefined;
    if (status !== undefined || known === undefined) {
      return { ...check, status: status ?? 'critical', output: output ?? '', incarnation };
    }
    return { ...check, status: known.status, output: known.output, incarnation };
  }

  async #store(registration: Registration): Promise<void> {
    const { own } = this.#parts;
    await this.#change('register', { ...registration });
    own.changed(registration.id, registration);
  }

  /** Waits while the agent restarts or the cluster elects a leader: many programs register once, and do not try again. */
  async #change(request: string, body: Readonly<Record<string, unknown>>): Promise<void> {
    const { link, copy } = this.#parts;
    const endsAt = performance.now() + PATIENCE_MS;
    for (;;) {
      try {
        const { changed, index } = await link.change(request, body);
        if (changed) await copy.has(index, SEEN_MS);
        return;
      } catch (error) {
        if (!(error instanceof ClusterError)) throw error;
        if (!mayPass(error) || performance.now() > endsAt) throw refusalOf(error);
        await pause(AGAIN_MS);
      }
    }
  }
}

function refusalOf(error: ClusterError): Refusal {
  const { code, message, hint } = error;
  const statuses: Partial<Record<ClusterError['code'], number>> = { denied: 403, 'not-found': 404 };
  const status = mayPass(error) ? 500 : (statuses[code] ?? 400);
  return new Refusal(status, hint === undefined ? message : `${message} (${hint})`);
}
