import type { PortAround } from '../../../daemon/port.ts';
import { type AgentSpec, agentName } from '../../../model/agents/agent-spec.ts';
import { knownAgent } from '../../../model/agents/known-agents.ts';
import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import { kindOf, unitOf } from '../../../model/kinds/kinds.ts';
import {
  areSameHazards,
  type Hazards,
  hazardProtocol,
  hazardsOf,
  joinedHazards,
} from '../../../model/lease/hazards.ts';
import { mustRunOnce } from '../../../model/lease/outlasting.ts';
import type { Operation } from '../../../model/operation.ts';
import { works } from '../../../model/status.ts';
import { handedWork } from '../../../runtime/hazards/handed-work.ts';
import { clientsAmong, ProcessSurvey } from '../../../runtime/hazards/process-hazards.ts';

/** The time between two looks doubles from the first to the second value: most services take their locks when they start. */
const LOOK_MS = { first: 500, last: 30_000 } as const;

/** One run of an instance on this node. */
interface Watched {
  lookedMs: number;
  waitMs: number;
  /** A hazard of its processes. It counts for the whole run, because they may take the same lock again at any time. */
  held?: string | undefined;
  reported?: Hazards;
}

/** Looks at the units and processes of this node's instances, and reports its findings to the machine. */
export class HazardWatch {
  readonly #around: PortAround;
  readonly #watched = new Map<InstanceId, Watched>();
  /** Instances that have begun since the last round. The log may not show that yet. */
  readonly #begun = new Set<InstanceId>();
  readonly #unsurveyed: InstanceId[] = [];
  #isGateOpen = false;

  constructor(around: PortAround) {
    this.#around = around;
  }

  followGate(isOpen: boolean): void {
    this.#isGateOpen = isOpen;
  }

  finished({ action, instance }: Operation): void {
    if (action !== 'start' && action !== 'adopt') return;
    this.#watched.delete(instance);
    this.#begun.add(instance);
    // The next start of a failover goes first, and starts that end together share one survey.
    if (this.#unsurveyed.push(instance) === 1)
      setImmediate(() => void this.#survey(this.#unsurveyed.splice(0)));
  }

  look(): void {
    if (!this.#isGateOpen) return;
    const { resources } = this.#around;
    const owned = this.#owned();
    for (const instance of this.#watched.keys())
      if (!owned.has(instance)) this.#watched.delete(instance);
    this.#begun.clear();
    const due = [...owned].filter((instance) => {
      const { lookedMs = 0, waitMs = 0 } = this.#watched.get(instance) ?? {};
      return (
        performance.now() >= lookedMs + waitMs || resources.units.changedAtMs(instance) > lookedMs
      );
    });
    void this.#survey(due);
  }

  /** A process may have been frozen with a lock that it took after the last look. The heart then kills it. */
  paused(): void {
    void this.#survey([...this.#owned()]);
  }

  #owned(): ReadonlySet<InstanceId> {
    const { state, self } = this.#around;
    const owned = state()
      .instancesOn(self)
      .filter((it) => it.assignment !== undefined && works(it));
    return new Set([...owned.map(({ instance }) => instance), ...this.#begun]);
  }

  async #survey(instances: readonly InstanceId[]): Promise<void> {
    const { state, self, resources, feed } = this.#around;
    let survey: ProcessSurvey | undefined;
    for (const instance of instances) {
      const watched = this.#watched.get(instance) ?? { lookedMs: 0, waitMs: LOOK_MS.first / 2 };
      watched.lookedMs = performance.now();
      watched.waitMs = Math.min(2 * watched.waitMs, LOOK_MS.last);
      this.#watched.set(instance, watched);
      const { config } = state();
      const agent = state().definition(instance, self)?.agent;
      if (
        !config ||
        !agent ||
        kindOf(agent).isInstant ||
        !mustRunOnce(config, primitiveOf(instance))
      )
        continue;
      survey ??= new ProcessSurvey();
      const pids = resources.processesOf(instance);
      watched.held ??=
        knownAgent(agentName(agent))?.unpausable ?? (await survey.whyUnpausable(pids));
      const own = (mounts: ProcessSurvey['mounts']): Hazards | undefined =>
        unitOf(agent) === undefined
          ? clientHazards(pids)
          : resources.units.hazardsOf(instance, mounts);
      // Without the lease, what has been stopped would look harmless.
      const shape = this.#isGateOpen
        ? own(survey.mounts)
        : (watched.reported ?? hazardsOf(state(), instance));
      if (shape === undefined) watched.waitMs = LOOK_MS.first;
      if (shape === undefined || this.#watched.get(instance) !== watched) continue;
      const found = joinedHazards([
        shape,
        { stops: watched.held },
        hostHazards(this.#around, agent),
      ]);
      if (watched.reported !== undefined && areSameHazards(watched.reported, found)) continue;
      watched.reported = found;
      feed(hazardProtocol.answer({ instance, ...found }));
    }
  }
}

/** What follows for an instance from the protections that do not work on this host. */
function hostHazards({ gate, trials }: PortAround, agent: AgentSpec): Hazards {
  const isUntied = kindOf(agent).callsStandIns && trials.commands.failure() !== undefined;
  const outlives = isUntied
    ? 'this host cannot run the commands that tie the units of its agent to the lease'
    : undefined;
  const stops =
    gate.kind === 'control-groups'
      ? trials.freezer.failure()
      : 'holdfast cannot make control groups on this host';
  return { stops: stops ?? outlives, outlives };
}

/** The heart follows only the units that a resource agent starts. It does not find containers and machines. */
function clientHazards(pids: readonly number[]): Hazards {
  const program = clientsAmong(pids)
    .flatMap((line) => handedWork(line)?.program ?? [])
    .find((name) => !name.startsWith('system'));
  const why = program && `it hands its work to another daemon with ${program}`;
  return { stops: why, outlives: why };
}
