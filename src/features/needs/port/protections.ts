import type { PortAround } from '../../../daemon/port.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { kindOf, unitOf } from '../../../model/kinds/kinds.ts';
import { mustRunOnce } from '../../../model/lease/outlasting.ts';
import type { UnmetNeed } from '../../../model/readiness/host-needs.ts';
import { excludedOn, type NodeFacts } from '../../../model/readiness/node-needs.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { freezerFailure, guardFailure } from '../../../runtime/gate/gate-trials.ts';

type Finding = Pick<UnmetNeed, 'text' | 'fix'>;

/** A trial that has failed, or has shown nothing, is repeated after this time. */
const AGAIN_MS = 30_000;
const hardening =
  'remove what restricts holdfast, such as a drop-in that `systemctl cat holdfast` shows, then run: systemctl restart holdfast';

/** Finds out whether the protections against two owners work on this host. */
export class Protections {
  readonly #around: PortAround;
  #findings: readonly Finding[] = [];
  #dueMs = 0;

  constructor(around: PortAround) {
    this.#around = around;
  }

  /** The trials run in the background, so a later call has their result. */
  unmet(config: ClusterConfig, facts: NodeFacts): readonly UnmetNeed[] {
    const { state, resources } = this.#around;
    if (state().disarmed !== undefined) return [];
    const primitives = config.resources.flatMap(primitivesOf);
    if (primitives.length > 0 && performance.now() >= this.#dueMs) void this.#try();
    const ofUnits = primitives.flatMap(({ id, agent }): readonly UnmetNeed[] => {
      const unit = unitOf(agent);
      const finding = unit === undefined ? undefined : resources.units.whyUnprotected(unit);
      return finding === undefined ? [] : [{ ...finding, resources: [id], grade: 'risk' }];
    });
    if (this.#findings.length === 0) return ofUnits;
    const excluded = excludedOn(config, facts);
    const isProtected = ({ id, agent }: PrimitiveConfig): boolean =>
      !excluded.has(id) && !kindOf(agent).isInstant && mustRunOnce(config, id);
    const ids = primitives.filter(isProtected).map(({ id }) => id);
    const ofHost = this.#findings.map(
      (it): UnmetNeed => ({ ...it, resources: ids, grade: 'risk' }),
    );
    return ids.length === 0 ? ofUnits : [...ofHost, ...ofUnits];
  }

  async #try(): Promise<void> {
    const { gate, directories } = this.#around;
    this.#dueMs = Number.POSITIVE_INFINITY;
    let isProven = true;
    const freezer = freezerFailure(gate);
    const guard = await guardFailure(gate, directories.run).catch(() => {
      isProven = false;
    });
    const texts = [
      freezer && `${freezer}, so a network cut stops services that would otherwise be paused`,
      guard && `${guard}, so if holdfast crashes here, a service may run on two nodes`,
    ];
    this.#findings = texts.flatMap((text) => (text ? { text, fix: hardening } : []));
    if (!isProven || this.#findings.length > 0) this.#dueMs = performance.now() + AGAIN_MS;
  }
}
