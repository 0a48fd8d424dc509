import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { NodeDirectories } from '../../../model/nodes/node-directories.ts';
import type { RaiseEffect } from '../../../model/raise-effects.ts';
import type { AccessRole } from '../../../model/security/access.ts';
import type { LegacyKind } from '../../../model/security/legacy-http.ts';
import type { Complete } from '../../../model/settings/setting.ts';
import { readSettingsFile, settingsFileText } from '../../../model/settings-file.ts';
import type { discoverySettings } from '../config/discovery-settings.ts';
import type { EtcdFile, EtcdTls } from './etcd.ts';

/** `discovery:` of the configuration, with its defaults. */
export type DiscoveryConfig = Complete<typeof discoverySettings>;

/** What can be opened to other machines separately. */
export type DiscoveryPart = keyof typeof discoverySettings.listenFor.map;

/** The addresses, networks and devices at which other machines may use a part. */
export function listenOf(
  { listen, listenFor }: Pick<DiscoveryConfig, 'listen' | 'listenFor'>,
  part: DiscoveryPart,
): readonly string[] {
  return [...listen, ...(listenFor?.[part] ?? [])];
}

/** Format of the file; another number is another version of the program. */
const FORMAT = 1;

/**
 * What the process of the discovery service knows of the configuration. The agent writes it as a JSON file, replaces the
 * file as a whole when something changes, and removes it when the cluster no longer has the service.
 */
export interface DiscoveryFile
  extends Omit<DiscoveryConfig, 'tokens' | 'etcd' | 'tls' | keyof DiscoveryRules> {
  readonly format: typeof FORMAT;
  readonly clusterId: string;
  /** This node. */
  readonly node: NodeId;
  readonly tokens: readonly TokenRole[];
  /** Undefined: the port for clients of etcd is closed. */
  readonly etcd?: EtcdFile | undefined;
  /** Undefined: there is no port for HTTPS. */
  readonly tls?: (EtcdTls & { readonly port: number }) | undefined;
  /** Undefined: the agent is older than these rules, and allows everything that they can forbid. */
  readonly rules?: DiscoveryRules | undefined;
  /** The option `http-names`. */
  readonly httpNames?: string | undefined;
  /** What `legacy-http` allows; undefined: the agent is older than that option. */
  readonly legacyHttp?: readonly LegacyKind[] | undefined;
  /** Port of the coordination service on its nodes, which keeps keys and locks; undefined: the cluster does not have it. */
  readonly coordinationPort?: number | undefined;
  /** The `accessKey` for the keys in that service; undefined: it has not reached this node yet. */
  readonly coordinationKey?: string | undefined;
  /** The other clusters whose services clients can ask for. */
  readonly sites?: readonly string[] | undefined;
  readonly copiedKeys?: readonly CopiedKeys[] | undefined;
  /** Directory of the control sockets of the agent. */
  readonly runDirectory: string;
  /** Directory for the copy of the catalog and for the socket of programs on this host; the process may write there. */
  readonly ownDirectory: string;
}

/** What clients of Consul and of etcd may do without further proof. */
export interface DiscoveryRules {
  readonly localWrites: boolean;
  readonly clearTextPasswords: boolean;
  /** Otherwise only `listen-for.keys` lets other machines read the keys without a token. */
  readonly listenOpensKeys: boolean;
}

/** The rules of a cluster below `SAFE_DEFAULTS_LEVEL`. */
export const formerRules: DiscoveryRules = {
  localWrites: true,
  clearTextPasswords: true,
  listenOpensKeys: true,
};

/** The files of a `tls:` in the configuration. */
export type TlsPaths = { readonly [Part in keyof EtcdTls]?: string | undefined };

/** Keys of which another site has the original. */
export interface CopiedKeys {
  readonly prefix: string;
  readonly from: string;
}

declare module '../../../model/feature-model.ts' {
  interface FeatureModel {
    /** The keys of Consul that it copies into this cluster. */
    copiedKeys?(config: ClusterConfig | undefined): readonly CopiedKeys[] | undefined;
  }
}

/** A token of clients on other machines. */
export interface TokenRole {
  /** SHA-256 of the token, hexadecimal. */
  readonly hash: string;
  readonly role: AccessRole;
}

/** Where the discovery service of a node has its files. */
export interface DiscoveryPlace {
  /** The settings that the agent writes. The service runs while this file exists. */
  readonly file: string;
  /** This is outside the directory of the agent, where the user of the service must not write. */
  readonly ownDirectory: string;
}

export function discoveryPlace({ run }: Pick<NodeDirectories, 'run'>): DiscoveryPlace {
  return { file: `${run}/discovery/service.json`, ownDirectory: `${run}-discovery` };
}

/** HTTP for programs on the same host, whatever ports the configuration has. */
export function localSocket(ownDirectory: string): string {
  return `${ownDirectory}/http.sock`;
}

/** The file as it is written. */
export function discoveryFileText(file: Omit<DiscoveryFile, 'format'>): string {
  return settingsFileText(FORMAT, file);
}

/** Reads the file; a text is the reason why this is impossible. */
export function readDiscoveryFile(text: string): DiscoveryFile | string {
  return readSettingsFile<DiscoveryFile>(text, FORMAT, parts);
}

const parts = [
  'clusterId',
  'node',
  'listen',
  'httpPort',
  'dnsPort',
  'domain',
  'tokens',
  'page',
  'runDirectory',
  'ownDirectory',
] as const;

/** The clients of Consul and etcd that work below `SAFE_DEFAULTS_LEVEL`, and that this configuration refuses from then on. */
export function discoveryAccessChanges({
  discovery,
  coordination,
}: Pick<ClusterConfig, 'discovery' | 'coordination'>): readonly RaiseEffect[] {
  if (discovery === undefined) return [];
  const { httpPort, tokens, etcd, localWrites, clearTextPasswords } = discovery;
  const changes: RaiseEffect[] = [];
  const add = (port: number, text: string, fix: string): void =>
    void changes.push({ subject: `port ${port}`, text, fix });
  if (localWrites !== true) {
    const who = 'only root and users with the role register can';
    const fix =
      'give a user such as postgres for Patroni that role with usermod -aG holdfast-register USER on each node; or, for all users: holdfast set discovery.local-writes=true';
    add(httpPort, `${who} register services, send heartbeats or change keys without a token`, fix);
    if (etcd?.remoteWrites === false && !etcd.users && !etcd.tls?.authority) {
      add(etcd.port, `${who} change the keys of etcd`, fix);
    }
  }
  const named = discovery.listenFor?.keys ?? [];
  const closed = discovery.listen.filter((it) => !named.includes(it));
  if (coordination !== undefined && closed.length > 0) {
    add(
      httpPort,
      '"listen" does not let other machines read keys and sessions without a token',
      `holdfast set discovery.listen-for.keys='[${[...named, ...closed].join(',')}]'`,
    );
  }
  if (clearTextPasswords !== true) {
    const fix = 'holdfast set discovery.clear-text-passwords=true';
    const parts = ['services', 'keys', 'page'] as const;
    if (tokens !== undefined && parts.some((part) => listenOf(discovery, part).length > 0)) {
      add(httpPort, 'other machines that send a token without TLS are refused', fix);
    }
    if (etcd?.users !== undefined && etcd.tls === undefined && etcd.listen.length > 0) {
      const text = 'clients of etcd that connect to an address in "listen" are refused';
      add(etcd.port, `${text}, because they would send their password without TLS`, fix);
    }
  }
  return changes;
}
