import type { ClusterConfig } from '../config.ts';
import type { NodeId } from '../ids.ts';
import { TWO_NODE_LEVEL, WRITTEN_LEVEL } from '../levels.ts';
import { withoutWitnessRole, withWitnessRole } from '../quorum/shared-witness.ts';
import { withWrittenDefaults } from '../written.ts';
import { setNode } from './edits/edit-config.ts';
import { newerSettings } from './newer-settings.ts';
import { problemsAt } from './problem-at.ts';
import { type ReadConfig, readConfig } from './read-config.ts';

/** The cluster for which a text is read. */
export interface PresentCluster {
  readonly config?: ClusterConfig | undefined;
  /** The text of that; undefined: it was never written as a text. */
  readonly source?: string | undefined;
  /** The cluster's feature level; undefined: 1. */
  readonly level?: number | undefined;
  /** The highest feature level that the programs of all its nodes know; undefined: `level`. */
  readonly knownLevel?: number | undefined;
  /** Number of its nodes; undefined: 1. */
  readonly size?: number;
  /** The cluster's members that are shared witnesses. */
  readonly sharedWitnesses?: readonly NodeId[];
}

/** A configuration with the text that the cluster stores for it. */
export type ReadSource = ReadConfig & { readonly source: string };

/** The same as `readForCluster`, but shared witnesses get their role, also in the text. */
export function readSource(text: string, present: PresentCluster): ReadSource {
  const read = readForCluster(text, present);
  const { sharedWitnesses = [] } = present;
  if (read.kind === 'invalid') return { ...read, source: text };
  const lacking = withoutWitnessRole(read.config, sharedWitnesses);
  if (lacking.length === 0) return { ...read, source: text };
  const source = lacking.reduce((before, node) => setNode(before, node, { role: 'witness' }), text);
  const again = readForCluster(source, present);
  if (again.kind === 'valid') return { ...again, source };
  // Such as a file with `two-node: true`, which is valid for any cluster as long as it names two nodes.
  return { ...read, config: withWitnessRole(read.config, lacking), source: text };
}

/**
 * Reads a new text for a running cluster. The two-node mode becomes the default when two nodes get their fence devices,
 * and at no other time: after an upgrade, or with a third node that no device can fence, a change of something else must
 * not switch it on.
 */
export function readForCluster(text: string, present: PresentCluster): ReadConfig {
  const read = readConfig(text);
  if (read.kind === 'valid' && read.part !== undefined) {
    const message = 'a part cannot replace the whole configuration';
    const problem = { path: ['part'], message, hint: 'holdfast apply FILE' };
    return { kind: 'invalid', problems: problemsAt(text, [problem]) };
  }
  const tooNew = read.kind === 'valid' ? newerSettings(text, present) : [];
  if (tooNew.length > 0) return { kind: 'invalid', problems: problemsAt(text, tooNew) };
  const isAffected = read.kind === 'valid' && read.config.options.twoNode;
  const meant =
    isAffected && hasFormerDefaults(present)
      ? readConfig(text, undefined, 'cluster', 'former')
      : read;
  if (meant.kind === 'invalid' || (present.level ?? 1) >= WRITTEN_LEVEL) return meant;
  // Nodes of older releases must get the same configuration from this text.
  return { ...meant, config: withWrittenDefaults(meant.config, present.config) };
}

function hasFormerDefaults({ config, source, level = 1, size = 1 }: PresentCluster): boolean {
  if (level < TWO_NODE_LEVEL) return true;
  if (size > 2 && config?.options.twoNode !== true) return true;
  if (config === undefined || source === undefined) return false;
  const read = readConfig(source);
  if (read.kind === 'invalid') return false;
  const { twoNode, takeover, onLeaseLost } = read.config.options;
  const { options } = config;
  return (
    options.twoNode !== twoNode ||
    options.takeover !== takeover ||
    options.onLeaseLost !== onLeaseLost
  );
}
