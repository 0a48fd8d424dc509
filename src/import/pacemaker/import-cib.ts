import { canonicalJson } from '../../base/canonical-json.ts';
import { type PolicyResult, runPolicy } from '../../core/scheduler/policy/run-policy.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { ConfigProblem } from '../../model/config-file/config-problem.ts';
import { readConfig } from '../../model/config-file/read-config.ts';
import { importedText } from '../import-text.ts';
import type { Note } from '../notes.ts';
import { childNamed, childrenNamed, type Element } from './element.ts';
import { importConfig } from './import-config.ts';
import { parseCib } from './parse-cib.ts';
import type { MetadataOf } from './pcs-script/cib-draft.ts';
import { policyInput } from './read-cib.ts';
import { namesOf } from './resource-names.ts';

export interface ImportedCib {
  /** The configuration in YAML, with its comments. */
  readonly text: string;
  readonly notes: readonly Note[];
  readonly resources: number;
  readonly rules: number;
  readonly fenceDevices: number;
  readonly alerts: number;
  /** The number of bundles, which are containers in the text. The scheduler has tried them as bundles. */
  readonly bundles: number;
  /** Parts that must be corrected by hand before the text can be applied. */
  readonly problems: readonly ConfigProblem[];
  /** Whether the scheduler decides the same from that text, read again, as from the imported configuration. */
  readonly decidesTheSame: boolean;
  /**
   * Number of actions that it would order next. Undefined: the file has no state, so the scheduler has assumed that all
   * nodes are online and nothing runs.
   */
  readonly nextActions: number | undefined;
}

/** Imports a Pacemaker configuration, and tries whether it still means the same. Only a script of pcs needs `metadataOf`. */
export function importCib(
  text: string,
  nowS: number,
  metadataOf?: MetadataOf,
  secrets?: Map<string, string>,
): ImportedCib {
  const cib = parseCib(text, metadataOf);
  const { config, notes } = importConfig(cib, nowS, 'cluster', secrets);
  const yaml = importedText({ config, notes });
  const read = readConfig(yaml);
  return {
    text: yaml,
    notes,
    ...countsOf(config),
    bundles: childrenNamed(childNamed(childNamed(cib, 'configuration'), 'resources'), 'bundle')
      .length,
    problems: read.kind === 'invalid' ? read.problems : [],
    ...tryOut(cib, nowS),
  };
}

type Counts = Pick<ImportedCib, 'resources' | 'rules' | 'fenceDevices' | 'alerts'>;

function countsOf({ resources, rules, fencing, alerts }: ClusterConfig): Counts {
  return {
    resources: namesOf(resources).length,
    rules: rules.length,
    fenceDevices: fencing?.devices.length ?? 0,
    alerts: alerts?.length ?? 0,
  };
}

/**
 * Decides from the configuration, and from its text read again. Only with a state there is something to be done next; an
 * empty status would mean that no node is there, and then nothing at all is decided.
 */
function tryOut(cib: Element, nowS: number): Pick<ImportedCib, 'decidesTheSame' | 'nextActions'> {
  const hasState = childrenNamed(childNamed(cib, 'status'), 'node_state').length > 0;
  const children = cib.children.filter(({ name }) => hasState || name !== 'status');
  const usable = { ...cib, children };
  const imported = importConfig(usable, nowS, 'simulation');
  const read = readConfig(importedText(imported), undefined, 'simulation');
  const decide = (config: ClusterConfig): PolicyResult =>
    runPolicy(policyInput(usable, config, nowS));
  const decided = decide(imported.config);
  return {
    decidesTheSame: read.kind === 'valid' && picture(decided) === picture(decide(read.config)),
    nextActions: hasState ? decided.changes.length : undefined,
  };
}

/** The decision as text, whatever the order in which it is listed. */
function picture({ final, changes }: PolicyResult): string {
  const lines = [...final.resources, ...changes].map((item) => canonicalJson(item));
  return lines.toSorted((a, b) => (a < b ? -1 : 1)).join('\n');
}
