import type { AgentMetadata } from '../agents/agent-metadata.ts';
import type { AgentSpec } from '../agents/agent-spec.ts';
import type { BeyondLease } from '../agents/beyond-lease.ts';
import type { DataUse } from '../local-data/data-status.ts';
import type { DeclaredNeed, HostUse } from '../readiness/host-needs.ts';
import type { Wanted } from '../readiness/needs.ts';
import type { KindParameter, ParameterProblem, Texts } from './parameters.ts';

/**
 * What holdfast knows about one kind of resource, such as `systemd` or `container`. Code that treats kinds differently
 * asks this declaration (`kindOf`) and does not compare names. A feature exports it from its `kind.ts`, adds its agent to
 * `AgentSpecs`, and has a `FeatureRunner` for the work on the host. The agent and `holdfast status` load that file, so it
 * imports only small modules. An absent field means "no" or "none".
 */
export interface ResourceKind<Agent extends AgentSpec = AgentSpec> {
  /** The word after `agent:` in the configuration, up to the first colon. */
  readonly name: Agent['kind'];
  /** For names with further parts, such as `systemd:nginx`. */
  readonly naming?: Naming<Agent>;

  /** Only the cluster makes such resources, so no list of agents names it. */
  readonly isInternal?: true;

  // Parameters and metadata.

  /** The line for `resource describe`. */
  readonly summary?: string;
  /** The configuration refuses all others. Absent: only the agent knows its parameters. */
  readonly parameters?: readonly KindParameter[];
  /** The names in the hint for an unknown parameter, if their order is not that of `parameters`. */
  readonly hintNames?: readonly string[];
  /** Whether the configuration accepts any parameters for this agent, in spite of `parameters`. */
  takesAnyParameters?(agent: Agent): boolean;
  /** Parameters that the roles below `operate` may see, for a kind without `parameters`. */
  readonly publicNames?: readonly string[];
  /** Mistakes in the values. The configuration is refused if there is one. */
  problems?(parameters: Texts): readonly ParameterProblem[];
  /** Replaces the metadata that follow from `name`, `summary` and `parameters`. */
  metadata?(agent: Agent): AgentMetadata | undefined;

  // Needs.

  /** What a host must have for a start, the most basic need first. */
  needs?(parameters: Texts, agent: Agent): readonly Wanted[];
  /** What it needs to work well, although it would start without. */
  hostNeeds?(use: HostUse): readonly DeclaredNeed[];
  /** The kinds of needs that it adds to `NeedKinds`. Its runner checks them. */
  readonly needKinds?: readonly Wanted['kind'][];
  /** How `cluster create` finds the agent on a host that does not have holdfast yet. */
  installed?(agent: Agent): Installed | undefined;

  // The lease.

  /** Why the end of the lease cannot stop it. Undefined: it ends with the processes in the gate, or with its unit. */
  beyondLease?(parameters: Texts, agent: Agent): BeyondLease | undefined;
  /** Its processes cannot leave their control groups, so a disarmed cluster cannot release them. */
  staysInGate?(parameters: Texts, agent: Agent): boolean;
  /** The kernel removes it when the lease ends, also on a frozen host. */
  readonly expiresInKernel?: true;
  /** Whether it is known to write data that only one node at a time may write. */
  writesSharedData?(parameters: Texts, agent: Agent): boolean;

  // Operations.

  /** A probe finds only what the cluster itself has started. */
  readonly seesOnlyOwn?: true;
  /** Its operations take a moment and start no process, so they wait for no turn. */
  readonly isInstant?: true;
  /** Its start may succeed before the program has read its configuration. */
  readonly startsUnproven?: true;
  /** It can be promoted and demoted. */
  readonly hasRoles?: true;
  /** It gets `meta` and the notifications of a clone, and may be able to `migrate`. */
  readonly takesOcfSettings?: true;
  /** Its agent calls the commands of Pacemaker, and starts units with the `systemctl` that ties them to the lease. */
  readonly callsStandIns?: true;
  /** Its feature asks each copy for its state all the time, so it needs no `fit`, no `health`, and no promotion scores from a start. */
  readonly watchesCopies?: true;
  /** Why `run-here` must not run it, as the end of a sentence that begins with its name. */
  readonly needsCluster?: string;
  /** Its start may set attributes of the node. */
  readonly setsAttributesAtStart?: true;
  /** Whether a monitor runs without starting a program. */
  hasLightMonitor?(parameters: Texts): boolean;

  // What it is on its host.

  /** The systemd unit that runs it, as the configuration names it. */
  unit?(agent: Agent): string;
  /** Its unit or init script. Only one resource may have each, and no parameter reaches them. */
  service?(agent: Agent): string;
  /** The word by which a command line can name it. By default that is the program of its parameter `command`. */
  word?(agent: Agent): string;
  /** The command line that it keeps running. */
  command?(parameters: Texts): string | undefined;
  /** The directory on which it mounts a file system, with a final slash. */
  mountPoint?(parameters: Texts, agent: Agent): string | undefined;
  /**
   * The volumes and paths of its node that it uses: the cluster keeps it where it has written. `found`: the paths that its
   * runner has reported (`DataAnswer`).
   */
  data?(parameters: Texts, resource: string, found: readonly string[]): readonly DataUse[];
  /** Its processes may write anywhere on their node, so the node looks for their data (`features/data`). */
  readonly writesOnHost?: true;
  /** It only checks something else, and serves no client. */
  readonly onlyChecks?: true;
  /** The attribute of its node to which it reports `ok` or `failed`. */
  attribute?(parameters: Texts): string | undefined;
  /** It puts the addresses in its parameter `ip` on the network of its node, on `device` if that is given. */
  readonly setsAddresses?: true;
  /** Whether it has a network namespace of its own, so that the sockets of the host only reserve its ports. */
  hasOwnNetwork?(parameters: Texts): boolean;
  /** Whether each start downloads something, so that a restart needs a preparation. */
  downloads?(parameters: Texts): boolean;
  /** Its parameter with the line of a check (`readReady`), and where a command in it runs. */
  readonly checkParameter?: { readonly name: string; readonly where: string };
  /** Advice for a command in the setting `health`, which runs on the node; undefined: the command is fine. */
  healthHint?(line: string): string | undefined;
  /** The fence agent, if it is a fence device. Only simulations of imported configurations have those as resources. */
  fenceAgent?(agent: Agent): string;
  /** The agent as Pacemaker names it in a CIB; absent: Pacemaker does not have it. */
  inPacemaker?(agent: Agent): Texts;
}

/** One of `files`, `program` and `unit` is enough. */
export interface Installed {
  /** The name under which it is reported as missing. */
  readonly what: string;
  /** Executable files. */
  readonly files?: readonly string[];
  /** A program in `PATH`. */
  readonly program?: string;
  readonly unit?: string;
}

export interface Naming<Agent extends AgentSpec> {
  /** The agent with these parts after the name of the kind; undefined: they are invalid. */
  read(parts: readonly string[]): Agent | undefined;
  parts(agent: Agent): readonly string[];
}

/** The parts of a name if there are exactly `count`, none of them empty or a path; otherwise none. */
export function plainParts(parts: readonly string[], count: number): readonly string[] {
  const isPlain = parts.every((part) => part !== '' && !part.includes('/'));
  return isPlain && parts.length === count ? parts : [];
}
