import type { Plain } from '../../model/config-file/plain.ts';
import type { Origin } from './mistake.ts';
import type { ScriptFiles } from './scripts/script-files.ts';

/** A systemd service that is active on a node. */
export interface RunningService {
  /** Without `.service`. */
  readonly unit: string;
  /** The TCP ports at which it listens. */
  readonly ports: readonly number[];
}

/** The settings in the keepalived.conf of one node. */
export interface NodeSettings {
  /** Undefined: the command line does not name the node. */
  readonly node: string | undefined;
  readonly checks: ReadonlyMap<string, Check>;
  readonly instances: readonly Instance[];
  readonly groups: readonly SyncGroup[];
  readonly virtualServers: readonly VirtualServer[];
  readonly scriptFiles: ScriptFiles;
  /** Undefined: they are not known. */
  readonly services: readonly RunningService[] | undefined;
  readonly mail: { readonly to: readonly string[]; readonly at: Origin } | undefined;
}

/** A script, process, file or interface that instances track. */
export interface Check {
  readonly id: string;
  /** The first words of its block: `vrrp_script NAME`. */
  readonly origin: string;
  readonly command: string;
  readonly needsShell: boolean;
  readonly user: string | undefined;
  readonly everyMs: number;
  readonly timeoutMs: number;
  readonly rise: number;
  readonly fall: number;
  readonly weight: Weight;
  readonly at: Origin;
  /** As that of its statement. */
  readonly order: number;
}

/** 0: a failure means FAULT. Positive: added while the check succeeds; negative: subtracted while it fails. */
export interface Weight {
  readonly points: number;
  readonly isReversed: boolean;
}

export interface Track {
  readonly check: string;
  readonly weight: Weight;
  readonly at: Origin;
}

/** The common settings of instances and sync groups. */
export interface Tracking {
  readonly name: string;
  /** The path for remarks. It is compared by identity, because another node may have another block of that name. */
  readonly path: readonly string[];
  readonly at: Origin;
  readonly tracks: readonly Track[];
  readonly scripts: Scripts;
  /** Its scripts drive conntrackd. They are not among `scripts`. */
  readonly keepsConnections: boolean;
  readonly hasMail: boolean;
}

export interface Instance extends Tracking {
  readonly priority: number;
  readonly isMaster: boolean;
  readonly staysAfterRepair: boolean;
  /** `preempt_delay`; undefined: it takes the addresses back immediately, or never. */
  readonly returnMs: number | undefined;
  /** The line of `nopreempt` or `preempt_delay`, if one of them counts. */
  readonly failbackAt: Origin | undefined;
  readonly routerId: string | undefined;
  /** `interface` */
  readonly device: string | undefined;
  readonly addresses: readonly Address[];
  /** It is in FAULT while one of these has no carrier. */
  readonly devices: readonly string[];
  /** Routes and rules. */
  readonly network: readonly NetworkEntry[];
  /** Seconds between repeated gratuitous ARP packets. */
  readonly announceS: number | undefined;
}

/** An entry that `ip OBJECT VERB WORDS` creates. */
export interface NetworkEntry {
  /** `route`, `-6 rule`. */
  readonly object: string;
  readonly verb: string;
  readonly words: string;
  /** keepalived sets it again when it is removed; not so with `no_track`. */
  readonly isTracked: boolean;
  readonly at: Origin;
}

export interface SyncGroup extends Tracking {
  readonly members: readonly string[];
  /** `sync_group_tracking_weight`: the weights of its members' checks count. */
  readonly hasWeights: boolean;
}

export interface Address {
  /** The address with its prefix length. */
  readonly ip: string;
  readonly device: string | undefined;
  readonly label: string | undefined;
  readonly mac: VirtualMac | undefined;
  readonly at: Origin;
}

/** A macvlan device. */
export interface VirtualMac {
  readonly mac: string;
  readonly device: string;
}

export interface VirtualServer {
  /** The first line of its block, and its protocol. */
  readonly origin: string;
  /** The name that its farm should get. */
  readonly name: string;
  /** Its addresses with their ports. */
  readonly listen: readonly string[];
  /** The settings of its farm that are the same on every node. */
  readonly farm: Plain;
  readonly at: Origin;
}

/** A command that keepalived runs at a change of the state. */
export interface Script {
  readonly command: string;
  readonly user: string | undefined;
  readonly group: string | undefined;
  readonly at: Origin;
}

/** Scripts by the parameter of the agent `notify` that runs them: `master`, `backup`, `fault`, `stop` or `any`. */
export type Scripts = Readonly<Record<string, Script>>;
