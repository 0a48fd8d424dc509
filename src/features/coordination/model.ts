import type { FeatureModel } from '../../model/feature-model.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Complete } from '../../model/settings/setting.ts';
import { readSettingsFile, settingsFileText } from '../../model/settings-file.ts';
import type { MemberAddress } from '../../model/status.ts';
import type { coordinationSettings } from './config/settings.ts';
import { type AccessRules, coordinationAccessChanges } from './model/access.ts';
import { clientPortAttribute } from './model/client-ports.ts';
import type { TreePart } from './model/tree-part.ts';

declare module '../../model/config.ts' {
  interface ClusterConfig {
    /** Undefined: the cluster has no coordination service. */
    readonly coordination?: CoordinationConfig;
  }
}

/** `coordination:` of the configuration, with its defaults. */
export type CoordinationConfig = Complete<typeof coordinationSettings>;

export const featureModel: FeatureModel = {
  raiseEffects: coordinationAccessChanges,
  isRepeatedAttribute: (name) => name === clientPortAttribute,
};

/** Format of the file; another number is another version of the program. */
const FORMAT = 1;

/** Clients and servers of ZooKeeper have this realm in common, whatever their hosts are called. */
export const SASL_REALM = 'zk-sasl-md5';

/**
 * What the process of the coordination service knows of the cluster. The agent writes it as a JSON file, replaces the file
 * as a whole when something changes, and removes it when this node no longer runs the service.
 */
export interface CoordinationFile {
  readonly format: typeof FORMAT;
  readonly clusterId: string;
  /** Name of the cluster, for messages. */
  readonly cluster: string;
  /** This node, which is one of the members. */
  readonly node: NodeId;
  readonly group: CoordinationGroup;
  /** All servers of the service, in the order of their numbers. */
  readonly members: readonly CoordinationMember[];
  /** Grows whenever the cluster wants other members; undefined below feature level 11. */
  readonly membersVersion?: number | undefined;
  /** TCP port of every member for the other ones. */
  readonly peerPort: number;
  readonly clients: CoordinationClients;
  readonly limits: CoordinationLimits;
  /** Identity of the super user, `NAME:BASE64` as in an ACL of the scheme `digest`; undefined: there is none. */
  readonly superDigest?: string | undefined;
  /**
   * Users who may authenticate by SASL (DIGEST-MD5), each with MD5 of `NAME:REALM:PASSWORD` in hexadecimal digits. Undefined:
   * SASL is refused.
   */
  readonly saslUsers?: Readonly<Record<string, string>> | undefined;
  /** `NAME:PASSWORD` with which the agent of this node has all rights; undefined: the cluster has no mirrors. */
  readonly agentUser?: string | undefined;
  /** Copies of the data of other sites, which only the agent may change. */
  readonly readOnlyParts?: readonly TreePart[] | undefined;
  /** Without a majority, clients that accept a server for reads alone are served. */
  readonly readOnly?: boolean | undefined;
  /** Undefined: only ACLs limit what clients do, because the cluster is below `SAFE_DEFAULTS_LEVEL`. */
  readonly access?: AccessRules | undefined;
  /** Where this server keeps its log and snapshots. It exists, and belongs to the user of the process. */
  readonly dataDirectory: string;
  /**
   * Certificate and key for connections between members: from feature level 11 on its own ones, and before that those of
   * the node, because older servers accept no others.
   */
  readonly credentials?:
    | { readonly authorityPem: string; readonly certificatePem: string; readonly keyPem: string }
    | undefined;
  /** Without `credentials`: the directory with `authority.pem`, `node.pem` and `node.key`. */
  readonly credentialsDirectory: string;
  /**
   * A Unix socket for the agent and for root, which the process creates with mode 0600: HTTP with the commands of the admin
   * port, and `GET /commands/snapshot`, which answers with a snapshot of one zxid. Here `monitor` also has `group` (the id of
   * the group whose log this server has begun), while it cannot work `trouble` (a text such as `the disk is full`), and
   * on the leader `members` (`CoordinationMembers`).
   */
  readonly adminSocket: string;
}

/** One life of the replicated tree. A restore of a backup ends it and begins the next one. */
export interface CoordinationGroup {
  /** Grows with each group of the cluster. A log of another group or cluster is void, and is replaced. */
  readonly id: number;
  /**
   * The first voters, the same on each of them. Only for these, and only until they have begun their log. Without this, an
   * empty directory means that the server is new or its disk was replaced: it must not vote before the leader has sent it
   * the state.
   */
  readonly founders?: readonly NodeId[] | undefined;
  /** True: this server has begun its log in this group, so a missing one is a loss of data. */
  readonly hasBegun?: boolean | undefined;
  /**
   * The group begins with this snapshot instead of an empty tree, its zxid raised by 2^40, without sessions and their
   * ephemeral nodes. Only where this node is the only founder.
   */
  readonly snapshot?: string | undefined;
  /** The least zxid with which the group begins, with or without a snapshot. Only where this node is the only founder. */
  readonly firstZxid?: number | undefined;
}

export interface CoordinationMember {
  readonly node: NodeId;
  /** The number counts from 1 on; never used again for another node of the cluster. */
  readonly number: number;
  /** The member's IP addresses, one for each link, in the order in which they are preferred. */
  readonly hosts: readonly string[];
  /** SHA-256 of its certificate, hexadecimal; undefined: each certificate of the authority with its name counts. */
  readonly fingerprint?: string | undefined;
  /** False: it only follows. */
  readonly votes: boolean;
  /** True: the leader takes it out of the group. Until then it takes part as before. */
  readonly leaves?: boolean | undefined;
}

export interface CoordinationClients {
  /**
   * IP addresses, networks (`192.0.2.0/24`) and devices (`eth1`) to listen on, see `listenAddresses`. They come and
   * go while the process runs.
   */
  readonly listen: readonly string[];
  readonly port: number;
  /** A second port with TLS; the texts are PEM. Without them: `credentials`, and the cluster's authority. */
  readonly tls?:
    | {
        readonly port: number;
        readonly certificate?: string | undefined;
        readonly key?: string | undefined;
        readonly authority?: string | undefined;
      }
    | undefined;
  /** HTTP for monitoring tools, on the same addresses; undefined: none. */
  readonly adminPort?: number | undefined;
  /** The option `http-names`, for that port. */
  readonly httpNames?: string | undefined;
  /** The domain of the discovery service, whose names that port knows too. */
  readonly domain?: string | undefined;
  /** Whether that port answers under every host name (`legacy-http`); undefined: the agent is older than that option. */
  readonly legacyHttp?: boolean | undefined;
}

export interface CoordinationLimits {
  /** Connections of clients to this server. */
  readonly connections: number;
  /** The connections of one other machine; undefined: the default. */
  readonly connectionsPerAddress?: number | undefined;
  /** Sessions of the whole service. */
  readonly sessions: number;
  /** Memory for the data. Above it, requests that add data get the error −125 (quota exceeded). */
  readonly memoryBytes: number;
  /** The largest frame of a client. */
  readonly requestBytes: number;
  readonly sessionMinMs: number;
  readonly sessionMaxMs: number;
  /** The longest timeout in the answer to a client's connect; its session still has the timeout that it asked for. */
  readonly connectionTimeoutMs?: number | undefined;
}

/** The file as it is written. */
export function coordinationFileText(file: Omit<CoordinationFile, 'format'>): string {
  return settingsFileText(FORMAT, file);
}

/** Reads the file; a text is the reason why this is impossible. */
export function readCoordinationFile(text: string): CoordinationFile | string {
  return readSettingsFile<CoordinationFile>(text, FORMAT, parts);
}

const parts = [
  'clusterId',
  'cluster',
  'node',
  'group',
  'members',
  'peerPort',
  'clients',
  'limits',
  'dataDirectory',
  'credentialsDirectory',
  'adminSocket',
] as const;

/** The IP addresses of a member, in the order of its links. */
export function hostsOf(addresses: readonly MemberAddress[]): readonly string[] {
  return [...new Set(addresses.map(({ host }) => host))];
}
