import type { NodeId } from '../../../../model/ids.ts';
import { type AccessRole, includesRole } from '../../../../model/security/access.ts';
import type { ServiceInstance } from '../../model/catalog.ts';
import type { CatalogCopy } from '../agent/catalog-copy.ts';
import type { OwnServices } from '../checks/own-services.ts';
import type { HttpCall } from '../http/call.ts';
import { Refusal } from '../http/refusal.ts';
import { localWriterAdvice } from '../local-writers.ts';
import type { BlockingReads } from './blocking-reads.ts';
import type { Registrar } from './registrar.ts';
import type { Rows } from './rows.ts';

/** What the routes of Consul's API have in common. */
export interface ConsulContext extends ReadContext {
  /** This node. */
  readonly node: NodeId;
  readonly own: OwnServices;
  readonly registrar: Registrar;
}

/** What the routes need that read the catalog, of this site or another one. */
export interface ReadContext {
  readonly copy: CatalogCopy;
  readonly reads: BlockingReads;
  readonly rows: Rows;
  /** The names of the other sites, the nearest first. */
  readonly sites?: () => readonly string[];
  /** The sites that may get the clients of a service that has no instance here, the nearest first. */
  readonly elsewhere?: (service: string) => readonly ReadContext[];
  /** In which order clients get instances. `near`: the node that the client names, `_agent` for this one. */
  readonly order: (
    instances: readonly ServiceInstance[],
    near: string | null,
  ) => readonly ServiceInstance[];
}

/** Refuses a client that may not do this. */
export function needRole(call: HttpCall, needed: AccessRole): void {
  const { role, method, mayWriteByGet } = call;
  if (includesRole(role, needed)) {
    // Any web page can make a browser send GET, with no sign of where it comes from.
    if ((method !== 'GET' && method !== 'HEAD') || mayWriteByGet === true) return;
    if (call.acceptsLegacy?.({ kind: 'get-change', name: '' })) return;
    throw new Refusal(
      405,
      `${method} changes nothing here: send PUT, or use the Unix socket or a token`,
    );
  }
  const message = `Permission denied: this needs the role ${needed}, and this client has ${role}. ${localWriterAdvice}, and the program asks 127.0.0.1. Other clients send a token of the file \`tokens\` as X-Consul-Token`;
  throw new Refusal(403, message);
}
