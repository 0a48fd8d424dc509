import { canonicalJson } from '../../base/canonical-json.ts';
import type { Command } from '../command.ts';
import { type ClusterConfig, defaultNode, defaultOptions, type NodeConfig } from '../config.ts';

/*
 * What a shared witness may know of its cluster (docs/dev/adr/0069): the members, their addresses and roles, and the
 * timing of leases. Everything here is a list of what is shown, so a new command or setting is hidden.
 */

/** A command in the log of a shared witness. */
export interface SealedCommand {
  readonly kind: 'sealed';
  /** The whole command, which only nodes can read. */
  readonly box: string;
  /** The command that the witness applies instead; undefined: none. */
  readonly shown?: Command | undefined;
}

/** Returns equal results exactly for equal texts, and reveals nothing else of them. */
export type Digest = (text: string) => string;

export function isSealed(command: unknown): command is SealedCommand {
  return (command as Partial<SealedCommand> | undefined)?.kind === 'sealed';
}

/** The command that has the same effect on the members; undefined if it has none. */
export function shownCommand(command: Command, digest: Digest): Command | undefined {
  switch (command.kind) {
    case 'bootstrap':
      return { ...command, ...shownConfig(command.config, command.source, digest) };
    case 'configure': {
      const { kind, config, source, ifVersion, atMs } = command;
      return { kind, ...shownConfig(config, source, digest), ifVersion, by: '', what: '', atMs };
    }
    case 'alone':
      return { ...command, proof: 'confirmed', tries: [], off: [] };
    // It has only a hash of the secret, and decides whether `add-node` is refused.
    case 'token':
    case 'add-node':
    case 'remove-node':
    case 'join':
    case 'program':
    case 'self-stop':
    case 'behind':
    case 'shared-witness':
    case 'raise-level':
    case 'lower-level':
    case 'leaving':
    case 'leave':
    case 'halt':
    case 'lead':
    case 'clock-set':
    case 'evict':
    case 'lost':
    case 'down':
      return command;
    default:
      return undefined;
  }
}

/**
 * A configuration without resources. Its `source` is a digest of all hidden parts: so a witness finds the same changes
 * as the nodes, and has the same versions.
 */
export function shownConfig(
  config: ClusterConfig,
  source: string | undefined,
  digest: Digest,
): { readonly config: ClusterConfig; readonly source: string } {
  const { detectMinMs, detectMaxMs, selfStopMs, agentGraceMs, onLeaseLost } = config.options;
  const timing = { detectMinMs, detectMaxMs, selfStopMs, agentGraceMs, onLeaseLost };
  // A witness that leads must know whether the end of a lease proves that a node is down.
  const { takeover, writtenDefaults } = config.options;
  const nodes = Object.entries(config.nodes);
  // The store may add a node that has nothing but a role, so roles and such nodes are not in the digest.
  const hidden = nodes
    .map(([name, node]) => [name, { ...node, role: defaultNode.role }] as const)
    .filter(([, node]) => canonicalJson(node) !== canonicalJson(defaultNode));
  return {
    config: {
      name: config.name,
      options: {
        ...defaultOptions,
        ...timing,
        takeover,
        ...(writtenDefaults && { writtenDefaults }),
      },
      nodes: Object.fromEntries(nodes.map(([name, node]) => [name, shownNode(node)])),
      resources: [],
      rules: [],
    },
    source: digest(canonicalJson({ ...config, nodes: Object.fromEntries(hidden), source })),
  };
}

function shownNode({ role, links, attributes: { site } }: NodeConfig): NodeConfig {
  const attributes = site === undefined ? {} : { site };
  return { ...defaultNode, role, attributes, ...(links === undefined ? {} : { links }) };
}

const SEALED_MARK = 'sealed\n';

/** The snapshot of a shared witness, as lines: a mark, the state that it may know, and the boxes with the whole state. */
export function sealedSnapshot(lines: readonly string[]): string {
  return SEALED_MARK + lines.join('\n');
}

/** Whether this is such a snapshot, or its first piece. */
export function isSealedSnapshot(data: string): boolean {
  return data.startsWith(SEALED_MARK);
}

/** The lines of such a snapshot after its mark; undefined for the snapshot of a node. */
export function sealedLines(data: string): readonly string[] | undefined {
  return isSealedSnapshot(data) ? data.slice(SEALED_MARK.length).split('\n') : undefined;
}
