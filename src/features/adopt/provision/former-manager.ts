import type { ClusterConfig } from '../../../model/config.ts';
import type { Fault } from '../../../provision/remote/fault.ts';
import type { OpenHost } from '../../../provision/remote/survey.ts';
import type { AdoptedHost } from './adopted-host.ts';
import type { Handover } from './handover.ts';

export type ManagerName = 'keepalived' | 'pacemaker';

/** The keepalived.conf of a node, with all that its import needs to know of that node. */
export interface KeepalivedSource {
  readonly node: string;
  readonly configId: string;
  readonly path: string;
  /** The file itself and the included ones, by their paths on the node. */
  readonly files: ReadonlyMap<string, Buffer>;
  readonly services: readonly { readonly unit: string; readonly ports: readonly number[] }[];
  readonly readScripts: (paths: readonly string[]) => Promise<ReadonlyMap<string, string>>;
}

export type Source =
  | { readonly kind: 'keepalived'; readonly nodes: readonly KeepalivedSource[] }
  | { readonly kind: 'pacemaker'; readonly cib: string };

export interface ReadSource {
  readonly source: Source;
  /** Changes with the settings, and not with the state. */
  readonly digest: string;
  /** The names that the manager has for the hosts; undefined: it has none. */
  readonly nodeNames?: ReadonlyMap<string, string> | undefined;
}

/** Hosts that are paused simultaneously, each only if `check` succeeds there. */
export interface Wave {
  readonly hosts: readonly AdoptedHost[];
  readonly check?: string | undefined;
}

/** A cluster manager from which holdfast takes running services, and to which it gives them back. */
export interface FormerManager {
  readonly name: ManagerName;
  /** Its name in a sentence. */
  readonly title: string;
  /** The daemons of the first unit act on services; the other units only serve it. */
  readonly units: readonly [string, ...string[]];
  /** A pattern of sh(1) for the programs of those daemons. Services that they have started are in the same unit. */
  readonly programs: string;
  /** A file that keeps holdfast from running the scripts that this manager runs. It exists while the manager may act. */
  readonly quietFile?: string | undefined;
  /** It starts the services itself. Otherwise it expects that they start at a boot. */
  readonly startsServices: boolean;
  /** The time without protection in `adopt undo`, and its other effects, as sentences. */
  readonly returnNotes: readonly string[];
  /** What it means for the other services if `adopt finish` gives back by itself, as a sentence. */
  readonly automaticReturnNote: string;
  /** Reads the configuration from hosts on which it runs. Changes nothing. */
  read(hosts: readonly OpenHost[]): Promise<ReadSource | { readonly faults: readonly Fault[] }>;
  /**
   * On one of its nodes: the resources that it leaves stopped after the failure of a node. Undefined: it does not say.
   * `stranded`: those that no other node can run, by the imported rules.
   */
  stopsAfter(loss: {
    readonly node: string;
    readonly stranded: readonly string[];
  }): Promise<readonly string[] | undefined>;
  /** Why it could not work again on these hosts, of which one may have been replaced. Changes nothing. */
  returnFaults(hosts: readonly AdoptedHost[]): Promise<readonly Fault[]>;
  /** An order in which no daemon reacts to the silence of another one. */
  waves(hosts: readonly AdoptedHost[], config: ClusterConfig): Promise<readonly Wave[]>;
  /**
   * Prepares its return while holdfast still acts. The result is what it would then do to running services. If this
   * throws, the caller ends the manager again.
   */
  prepareReturn(handover: Handover): Promise<readonly string[]>;
  /** Lets it act on the services, which holdfast has released. `isStale`: they may have moved since `prepareReturn`. */
  resume(handover: Handover, config: ClusterConfig, isStale: boolean): Promise<void>;
}
