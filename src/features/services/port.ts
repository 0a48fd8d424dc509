import { createHash } from 'node:crypto';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { ServiceFile } from '../../daemon/service-file.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { featureModels } from '../../model/feature-model.ts';
import type { NodeId } from '../../model/ids.ts';
import { SAFE_DEFAULTS_LEVEL } from '../../model/levels.ts';
import type { NodeDirectories } from '../../model/nodes/node-directories.ts';
import { accessRoles } from '../../model/security/access.ts';
import type { LegacyKind } from '../../model/security/legacy-http.ts';
import { storedSecret } from '../../runtime/stored-secrets.ts';
import { UserFiles } from '../../runtime/user-paths/user-files.ts';
import { ACCESS_SECRET, accessKey, DISCOVERY_USER } from '../coordination/model/access.ts';
import { legacy, legacyHttpOf } from '../legacy/state.ts';
import {
  type DiscoveryFile,
  type DiscoveryPlace,
  discoveryFileText,
  discoveryPlace,
  formerRules,
  type TokenRole,
} from './model/discovery.ts';
import type { EtcdFile } from './model/etcd.ts';
import { sitesWithNames } from './model/site-catalog.ts';
import { readEtcdFile } from './port/etcd-file.ts';
import { readHttpsFile } from './port/tls-files.ts';

export interface DiscoveryKeeperOptions {
  readonly directories: NodeDirectories;
  readonly self: NodeId;
  readonly clusterId: string;
  readonly config: () => ClusterConfig | undefined;
  /** The cluster's feature level; without it, the newest. */
  readonly level?: (() => number) | undefined;
  readonly legacyHttp?: (() => readonly LegacyKind[]) | undefined;
}

/** The file of the tokens may change without a change of the configuration. */
const TOKENS_EVERY = 5;
/** A shorter one could be guessed by trying. */
const TOKEN_LENGTH_MIN = 16;

export const featurePort: FeaturePort = { open: discoveryPort };

function discoveryPort({ directories, self, clusterId, state }: PortAround): Port {
  return new DiscoveryKeeper({
    directories,
    self,
    clusterId,
    config: () => state().config,
    level: () => state().level,
    legacyHttp: () => legacyHttpOf(state().sections.of(legacy), state()),
  });
}

/** Writes the settings of the discovery service of this node into a file, which systemd and the process watch. */
export class DiscoveryKeeper implements Port {
  readonly #options: DiscoveryKeeperOptions;
  readonly #place: DiscoveryPlace;
  readonly #file: ServiceFile;
  readonly #userFiles = new UserFiles();
  #tokens: readonly TokenRole[] = [];
  /** The file that was read, and why it cannot be used. */
  #tokensOf: string | undefined;
  #tokenTrouble: string | undefined;
  /** A text says why its files cannot be used. */
  #etcd: EtcdFile | string | undefined;
  #tls: DiscoveryFile['tls'] | string;
  /** The settings whose files were read. */
  #readFor: object | undefined;
  #looks = 0;

  constructor(options: DiscoveryKeeperOptions) {
    this.#options = options;
    this.#place = discoveryPlace(options.directories);
    this.#file = new ServiceFile({
      path: this.#place.file,
      service: 'the discovery service',
      user: DISCOVERY_USER,
    });
  }

  /** Problems of this node, for its status. */
  get trouble(): readonly string[] {
    const tokens = this.#file.exists ? this.#tokenTrouble : undefined;
    const ports = this.#file.exists ? [this.#etcd, this.#tls] : [];
    return [this.#file.failure, tokens, ...ports].filter((text) => typeof text === 'string');
  }

  /** Call it every second. */
  look(): void {
    const wanted = this.#wantedFile();
    if (wanted === undefined && !this.#file.exists) return;
    if (wanted !== undefined && this.#userFiles.isWaiting) return;
    this.#file.follow(wanted && discoveryFileText(wanted));
  }

  /** Undefined: the cluster does not have the service. */
  #wantedFile(): Omit<DiscoveryFile, 'format'> | undefined {
    const { directories, self, clusterId, config } = this.#options;
    const settings = config()?.discovery;
    if (settings === undefined) return undefined;
    const {
      tokens,
      etcd,
      tls,
      localWrites = false,
      clearTextPasswords = false,
      ...others
    } = settings;
    const isFormer = (this.#options.level?.() ?? SAFE_DEFAULTS_LEVEL) < SAFE_DEFAULTS_LEVEL;
    const secret = config()?.coordination && storedSecret(ACCESS_SECRET);
    const isDue = this.#userFiles.takeNews() || this.#looks % TOKENS_EVERY === 0;
    if (tokens !== this.#tokensOf || isDue) this.#readTokens(tokens);
    if (settings !== this.#readFor || isDue) {
      this.#readFor = settings;
      this.#tls = tls && readHttpsFile(tls, this.#userFiles);
      this.#etcd = etcd && readEtcdFile(etcd, clusterId, this.#userFiles);
    }
    this.#looks += 1;
    return {
      clusterId,
      node: self,
      ...others,
      tokens: this.#tokens,
      etcd: typeof this.#etcd === 'string' ? undefined : this.#etcd,
      tls: typeof this.#tls === 'string' ? undefined : this.#tls,
      rules: isFormer ? formerRules : { localWrites, clearTextPasswords, listenOpensKeys: false },
      httpNames: config()?.options.httpNames,
      legacyHttp: this.#options.legacyHttp?.() ?? [],
      coordinationPort: config()?.coordination?.port,
      coordinationKey: secret && accessKey(secret, 'keys'),
      sites: sitesWithNames(config()),
      copiedKeys: featureModels.map((it) => it.copiedKeys?.(config())).find(Boolean),
      runDirectory: directories.run,
      ownDirectory: this.#place.ownDirectory,
    };
  }

  /** With a file that cannot be used no token is valid, because one of them may have been withdrawn. */
  #readTokens(path: string | undefined): void {
    this.#tokensOf = path;
    this.#tokens = [];
    this.#tokenTrouble = undefined;
    if (path === undefined) return;
    try {
      this.#tokens = tokensIn(path, this.#userFiles);
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      this.#tokenTrouble = `discovery service without tokens on this node: ${reason}`;
    }
  }
}

function tokensIn(path: string, files: UserFiles): readonly TokenRole[] {
  const found = new Map<string, TokenRole>();
  for (const [at, line] of files.secret(path).split(/\r?\n/).entries()) {
    if (line.trim() === '' || line.startsWith('#')) continue;
    const place = `line ${at + 1} of ${path}`;
    const [, token = '', word] = /^([!-~]+)[ \t]+(\w+)[ \t]*$/.exec(line) ?? [];
    const role = accessRoles.find((item) => item === word);
    if (role === undefined) {
      throw new Error(
        `${place} must be TOKEN ROLE, with one of the roles ${accessRoles.join(', ')}`,
      );
    }
    if (token.length < TOKEN_LENGTH_MIN) {
      throw new Error(`the token in ${place} has less than ${TOKEN_LENGTH_MIN} characters`);
    }
    const hash = createHash('sha256').update(token).digest('hex');
    if (found.has(hash)) throw new Error(`${place} has the same token again`);
    found.set(hash, { hash, role });
  }
  return [...found.values()];
}
