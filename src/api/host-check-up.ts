import type { LinkId, NodeId } from '../model/ids.ts';

/** The measurements of a host about itself. Undefined: the host could not find out. */
export interface HostCheckUp {
  readonly hostName: string;
  /** Two hosts with the same one are copies of one image. */
  readonly machineId: string | undefined;
  readonly system: string | undefined;
  readonly kernel: string;
  /** The hardware vendor or cloud provider: `Amazon EC2`. */
  readonly vendor?: string | undefined;
  readonly program: string;
  /** The lowest feature level of a program that can open its log. Older versions do not report it. */
  readonly storedLevel?: number | undefined;
  /** Versions of packages: `holdfast` (`none` if it was installed from the tarball), and packages with resource agents. */
  readonly packages: Readonly<Record<string, string>>;
  /** `apt`, `dnf` or `zypper`. Older versions report neither this nor the architecture. */
  readonly packageManager?: string;
  /** As Debian names it: `amd64`. */
  readonly architecture?: string;
  readonly clock: {
    /** Whether NTP synchronizes the clock. */
    readonly isKept: boolean | undefined;
    /** What the kernel counts time with, such as `tsc`. */
    readonly source: string | undefined;
  };
  /** Where the log is. */
  readonly disk: {
    readonly directory: string;
    /** The time until a write is on the disk; undefined: who asked may not write there. */
    readonly fsyncMedianMs: number | undefined;
    readonly fsyncMaxMs: number | undefined;
    readonly freeMb: number;
    readonly freePercent: number;
    readonly freeFilesPercent: number | undefined;
    /** Its mount point, if `lazytime` would save most writes of an idle node to flash memory. */
    readonly eagerMount?: string | undefined;
  };
  readonly processor: {
    readonly count: number;
    readonly load: number;
    /** How late an ordinary program was woken up, at worst. */
    readonly lateMaxMs: number;
    /** Share of the last minute in which something waited for a processor. */
    readonly waitingPercent: number | undefined;
    /** Whether heartbeats go first; undefined where that cannot be seen. */
    readonly isHeartRealTime: boolean | undefined;
  };
  readonly memory: { readonly totalMb: number; readonly availableMb: number };
  /** The size of the kernel's ARP or neighbour table, and the number of addresses of all nodes; absent: not known. */
  readonly neighbours?: {
    readonly family: 'ipv4' | 'ipv6';
    readonly limit: number;
    readonly needed: number;
  };
  /** The addresses of the node names on that host, and the duration of the slowest look-up. */
  readonly names: {
    readonly addresses: Readonly<Record<string, readonly string[]>>;
    readonly slowestMs: number;
  };
  readonly links: readonly {
    readonly link: LinkId;
    readonly host: string;
    /** Undefined: no device has the address. */
    readonly device: string | undefined;
    readonly mtu: number | undefined;
  }[];
  readonly ways: readonly HostWay[];
  /** Floating addresses that the host uses as the source of its own packets; absent in earlier versions. */
  readonly floatingSources?: readonly {
    readonly device: string;
    readonly address: string;
    readonly resource: string;
    readonly own: string;
  }[];
  /** Older versions report neither of these. */
  readonly replacedCode?: readonly ReplacedCode[];
  readonly loggedChecks?: readonly LoggedChecks[];
  /** Whether a guard would end the lease without a heart. Older versions do not say. */
  readonly hasGuard?: boolean;
  /** Whether the node comes back by itself after a boot. */
  readonly startsAtBoot: boolean | undefined;
  /** Units that the cluster runs, and that the host would start by itself as well. */
  readonly enabledUnits: readonly string[];
  /** Other cluster managers at work. */
  readonly otherManagers: readonly string[];
}

/** Programs and libraries that a resource runs, and that are no longer on the disk. */
export interface ReplacedCode {
  readonly resource: string;
  readonly files: readonly string[];
}

/** A log that gets a line for each health check. */
export interface LoggedChecks {
  readonly resource: string;
  readonly file: string;
  /** The files of nginx with its `access_log`. Empty: it is another server, or no command can add the filter safely. */
  readonly nginxFiles: readonly string[];
}

export interface HostWay {
  readonly peer: NodeId;
  readonly link: LinkId;
  readonly host: string;
  readonly port: number;
  /** Whether heartbeats of the peer arrive; undefined while the peer is silent on all paths, or if it is unknown. */
  readonly hears: boolean | undefined;
  /** The result of a connection to its port: `refused` if nothing listens, `silent` without an answer. */
  readonly stream: 'open' | 'refused' | 'silent' | 'no-address';
  /** Whether packets as large as the MTU arrive in one piece; undefined where it was not tried. */
  readonly takesLarge: boolean | undefined;
}
