import type { Texts } from '../kinds/parameters.ts';
import type { Operation } from '../operation.ts';
import type { Wanted } from '../readiness/needs.ts';
import type { BeyondLease } from './beyond-lease.ts';

/** The public parameters of an agent. `true`: the whole value. A pattern: the first part that matches it. */
export type PublicParameters = Readonly<Record<string, true | RegExp>>;

/**
 * What holdfast knows about one OCF agent beyond its metadata. Any other agent runs without a declaration. A feature exports
 * it from its `agent.ts`. The agent and `holdfast status` load that file, so it imports only small modules.
 */
export interface KnownAgent {
  /** `ocf:heartbeat:pgsql` */
  readonly name: string;
  /**
   * The parameters that the roles below `operate` may see: the metadata of OCF agents does not say it. Commands compute
   * warnings from the parameters that they get, so each one that a warning depends on must be here.
   */
  readonly publicParameters?: PublicParameters;
  /** What a host needs beside the agent. A default is only here if the agent has no other place to look. */
  needs?(parameters: Texts): readonly Wanted[];
  /** The kinds of needs that it adds to `NeedKinds`. Its `AgentHooks` check them. */
  readonly needKinds?: readonly Wanted['kind'][];
  /** Present if the agent starts no process of its own for what must run only once. */
  readonly beyondLease?: BeyondLease;
  /** Why its processes must be stopped at the end of the lease, although nothing on the host shows that. */
  readonly unpausable?: string;
  /** Whether with these parameters the resource is nothing but processes of the agent, in spite of `beyondLease`. */
  isOwnProcess?(parameters: Texts): boolean;
  /** Whether with these parameters several hosts may have the resource, in spite of `beyondLease`. */
  isShareable?(parameters: Texts): boolean;
  /** The names of the parameters with its floating address, and with the device for that. */
  readonly address?: readonly [address: string, device: string];

  // These also hold for a copy of the agent under another provider.

  /** It writes data that a second running copy would damage. */
  readonly isDatabase?: true;
  /** The directory on which it mounts a file system. */
  mountPoint?(parameters: Texts): string | undefined;
  /** Variables that the agent needs for an operation, beside those of the OCF standard. */
  variables?(operation: Operation): Texts;
  /** Whether it must not continue after this change of a node's permanent attribute until a majority has stored it. */
  awaitsLog?(name: string, from: string | undefined, to: string | undefined): boolean;

  // These get the messages of all agents, because a failure in the log does not name its agent.

  /** The message with safe advice instead of advice that can lose data. */
  withSafeAdvice?(text: string): string;
  /** Whether the cluster ends a failure with this message by itself. */
  endsByItself?(text: string): boolean;
  /** The command that repairs a failure with this message; undefined: it is another failure. */
  repairCommand?(text: string, resource: string, node: string): string | undefined;
}

/** The parameters with these names, separated by blanks, are public as a whole. */
export function whole(names: string): PublicParameters {
  return Object.fromEntries(names.split(' ').map((name) => [name, true]));
}
