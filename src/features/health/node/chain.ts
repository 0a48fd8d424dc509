/**
 * A front end also fails its check if a member behind it hangs. These rules say which members of its group a repair stops, and how
 * long it waits for them (docs/dev/adr/0168). A group restarts all members from the first failed one on.
 */

import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { HealthCheck } from '../../../model/health/health-checks.ts';
import type { BackEnd, Sign, StoppedMember } from '../../../model/health/health-status.ts';
import type { InstanceId, NodeId, ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { runNumberOf } from '../../../model/lease/released.ts';
import { CHAIN_LEVEL } from '../../../model/levels.ts';
import type { Patience } from '../../../model/patience/patience.ts';
import { isIndependent } from '../../../model/resources/independent-members.ts';
import { chainTo } from '../../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { works } from '../../../model/status.ts';

/** While a back end is busy, the members that nothing proves to hang get this long. A long lock in a database is no hang. */
const BUSY_MS = { cheap: 5000, costly: 120_000 } as const;

export interface Link {
  readonly resource: ResourceId;
  readonly instance: InstanceId;
  readonly assignment: number;
}

export interface SeenLink extends Link {
  /** Undefined: it has no process, like a file system. */
  readonly sign: Sign | undefined;
  /** The configuration forbids its restart. */
  readonly isHeld: boolean;
}

/** The members of the server's group that run on a node, in their order and without addresses and independent ones. Empty: the server is the only one. */
export function linksOf(
  { server }: HealthCheck,
  state: ClusterState,
  node: NodeId,
): readonly Link[] {
  const group = chainTo(state.config?.resources ?? [], server)[1];
  if (group?.kind !== 'group' || state.level < CHAIN_LEVEL) return [];
  const needed = primitivesOf(group).filter((it) => it.id === server || !isIndependent(it, group));
  const links = needed.flatMap(({ id: resource, agent }): readonly Link[] => {
    const [row, second] = state.rowsOf(resource).instances.filter((it) => it.node === node);
    const assignment = row && works(row) ? runNumberOf(row) : undefined;
    if (row === undefined || assignment === undefined || second !== undefined) return [];
    return kindOf(agent).isInstant ? [] : [{ resource, instance: row.instance, assignment }];
  });
  return links.length > 1 && links.some(({ resource }) => resource === server) ? links : [];
}

/** `near`: the member that hangs, or else the cheap ones next to the server. `all`: each member that has processes. */
export type Reach = 'near' | 'all';

export class Chain {
  readonly #links: readonly SeenLink[];
  readonly #server: number;
  /** The position of the member that hangs, or -1. */
  readonly #suspect: number;
  readonly #worth: (links: readonly Link[]) => Patience | undefined;

  /** @param worth the wait before these members are restarted together */
  constructor(
    links: readonly SeenLink[],
    server: ResourceId,
    worth: (links: readonly Link[]) => Patience | undefined,
  ) {
    this.#links = links;
    this.#worth = worth;
    this.#server = links.findIndex(({ resource }) => resource === server);
    const stopped = links.findIndex(({ sign }) => sign === 'stopped');
    // A member that takes no requests may only be waiting for a busy one before it.
    const first = links.findIndex(isLoaded);
    this.#suspect = stopped < 0 && links[first]?.sign === 'stuck' ? first : stopped;
  }

  get suspect(): SeenLink | undefined {
    return this.#links[this.#suspect];
  }

  /** What explains the failure, unless that is the server itself. */
  get backEnd(): BackEnd | undefined {
    const link = this.suspect ?? this.#loaded();
    if (link?.sign === undefined || link === this.#links[this.#server]) return undefined;
    return { resource: link.resource, sign: link.sign };
  }

  get hasBackEnds(): boolean {
    return this.#first('all') < this.#server;
  }

  /** Whether a restart leaves no member that a further one could reach. */
  isWhole(reach: Reach): boolean {
    return this.#first(reach) === this.#first('all');
  }

  stoppedBy(reach: Reach): readonly SeenLink[] {
    return this.#links.slice(this.#first(reach));
  }

  /** The wait for the members that a repair stops. Without a suspect, the server has a wait of its own. */
  patience(reach: Reach): Patience | undefined {
    const first = this.#first(reach);
    const loaded = this.#loaded();
    const unsuspected = this.#links.slice(first, this.#suspect < 0 ? this.#server : this.#suspect);
    const isOnlyServer = first === this.#server && this.#suspect <= first;
    const usual = isOnlyServer ? undefined : this.#worth(this.stoppedBy(reach));
    if (loaded === undefined || unsuspected.length === 0 || usual?.why === 'written') return usual;
    const ms = unsuspected.some((it) => this.#worth([it])) ? BUSY_MS.costly : BUSY_MS.cheap;
    return ms > (usual?.ms ?? 0) ? { ms, resource: loaded.resource, why: 'busy' } : usual;
  }

  /**
   * The members that are stopped as failed ones, and so restart. One that hangs is killed after `killMs`, and so is a cheap one,
   * whose stop would wait for requests that never end. A costly one has its usual time to stop.
   */
  failedBy(reach: Reach, killMs: number): readonly StoppedMember[] {
    return this.stoppedBy(reach).flatMap((link): readonly StoppedMember[] => {
      const { instance, assignment, sign, isHeld } = link;
      if (sign === undefined || isHeld) return [];
      const isKilled = link === this.suspect || this.#worth([link]) === undefined;
      return [{ instance, assignment, withinMs: isKilled ? killMs : undefined }];
    });
  }

  #loaded(): SeenLink | undefined {
    return this.#links.find((link, at) => at !== this.#server && isLoaded(link));
  }

  #first(reach: Reach): number {
    const end = this.#suspect < 0 ? this.#server : Math.min(this.#suspect, this.#server);
    if (reach === 'near' && this.#suspect >= 0) return end;
    const isSpared = (link: SeenLink): boolean =>
      link.sign === undefined || link.isHeld || (reach === 'near' && !!this.#worth([link]));
    return this.#links.slice(0, end).findLastIndex(isSpared) + 1;
  }
}

function isLoaded({ sign }: SeenLink): boolean {
  return sign === 'busy' || sign === 'stuck';
}
