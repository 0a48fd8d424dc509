import type { StatusReport } from '../api/requests.ts';
import { inRankOrder, type Ranked } from '../base/ranked.ts';
import type { ControlClient, WhyAnswer } from '../client/control-client.ts';
import * as registry from '../features/commands.ts';
import type { ClusterConfig } from '../model/config.ts';
import type { Settings } from '../model/settings/setting.ts';
import type { Finding } from './doctor/finding.ts';
import type { HelpSubject } from './help/help-groups.ts';
import type { DetailedConcern } from './levels/concerns.ts';
import type { LoadCommand } from './load-verbs.ts';

/**
 * The commands of a feature, and its share in the general commands. The feature exports it from its `cli.ts`, and imports
 * only types from this file. Every run of `holdfast` loads that file, so it loads the rest with `import()`.
 */
export interface FeatureCommands extends Ranked {
  /** The first word of its commands. */
  readonly noun: string;
  /** The feature's commands by their words. */
  readonly commands: Readonly<Record<string, LoadCommand>>;
  /** The general command before which help lists them; by default they are the last of their noun. */
  readonly before?: string;
  /** Help lists the noun under this subject. */
  readonly subject: HelpSubject;
  /** The nouns after which it stands in the overview and in the list of all commands; by default it is last. */
  readonly after?: { readonly overview?: string; readonly list?: string };
  /** Present if the noun has no verb `create`, because people write its things into the configuration. */
  readonly isWrittenInFile?: true;
  /** The settings that commands take as `KEY=VALUE`, by the words of the command. */
  readonly settings?: Readonly<Record<string, Settings>>;
  /** Topics of `holdfast help`, as paragraphs. */
  readonly topics?: Readonly<Record<string, readonly string[]>>;
  /** Answers `holdfast why` for a name that is no resource; undefined: the feature has nothing of that name. */
  why?(client: ControlClient, status: StatusReport, name: string): Promise<FeatureWhy | undefined>;
  /** The feature's doubts about a change of the configuration. */
  doubts?(
    before: ClusterConfig | undefined,
    after: ClusterConfig,
    client: ControlClient,
  ): Promise<FeatureDoubts>;
  /** Throws if the hosts cannot follow this new text of the configuration. Every command that changes it asks first. */
  checkText?(client: ControlClient, text: string): Promise<void>;
  /** Warnings about the hosts for a configuration. `apply` also shows them when nothing changes. */
  hostWarnings?(client: ControlClient, config: ClusterConfig): Promise<readonly string[]>;
  /** Its tests for `doctor` on these nodes. */
  findings?(
    client: ControlClient,
    status: StatusReport,
    nodes: readonly string[],
  ): Promise<readonly Finding[]>;
  /** Its settings in a configuration that had another meaning in an older release, for `doctor`. */
  upgradeChanges?(config: ClusterConfig): Promise<readonly UpgradeChange[]>;
  /** What a configuration needs and neither a file nor a backup has, as lines with the remedy. */
  missingFor?(client: ControlClient, config: ClusterConfig): Promise<readonly string[]>;
  /** Stores the secrets that an import has found, by their names. */
  storeSecrets?(
    client: ControlClient,
    values: ReadonlyMap<string, Buffer>,
    report: (line: string) => void,
  ): Promise<void>;
  /** Like `waitAfterChange`, for work that resources depend on and that the plan does not show. Resolves with whether it has waited. */
  waitBeforeResult?(client: Pick<ControlClient, 'status'>, wait: SettledChange): Promise<boolean>;
  /** Waits until the feature works after a change with `--wait`. Rejects with `timeout`. */
  waitAfterChange?(client: Pick<ControlClient, 'status'>, wait: SettledChange): Promise<void>;
  /** Warnings about the removal of a node that does not work any more. */
  removalWarnings?(status: StatusReport, node: string): Promise<readonly string[]>;
  /** Takes its work away from a node that is about to leave for good. Rejects if the node must stay. */
  releaseNode?(
    client: ControlClient,
    status: StatusReport,
    node: string,
    report: (line: string) => void,
  ): Promise<void>;
  readonly data?: FeatureData;
}

export interface FeatureWhy {
  readonly answer: WhyAnswer;
  readonly sentences: readonly string[];
}

export interface FeatureDoubts {
  readonly lines: readonly string[];
  /** New users of resource agents: this node checks each agent. */
  readonly agents: readonly { readonly id: string; readonly agent: string }[];
}

export interface UpgradeChange {
  /** Its row in `levelChanges`, which gives the feature level. */
  readonly concerns: DetailedConcern;
  /** The name of the resource, task or service. */
  readonly subject: string;
  /** It holds as soon as a node runs the program of that level, also while the cluster keeps a lower one. */
  readonly isImmediate?: boolean | undefined;
  readonly text: string;
  /** How to get the former behaviour. */
  readonly fix: string;
}

/** A change after which the cluster has settled. */
export interface SettledChange {
  /** The cluster before the change, and after it has settled. */
  readonly before: StatusReport;
  readonly status: StatusReport;
  /** The change applies a whole file. */
  readonly isFile: boolean;
  /** The wait ends at this time of `performance.now`. */
  readonly endsAt: number;
  readonly waitMs: number;
}

/** Data of a service that is not in the replicated state. It lies beside a backup: it can be large, and is no text. */
export interface FeatureData {
  /** The ending of its file, its field in the result of `backup create`, and its flag of `backup restore`. */
  readonly word: string;
  /** The service in words: `the coordination service`. */
  readonly owner: string;
  /** What else a restore does, as a clause: `all sessions end`. */
  readonly effect: string;
  /** The help of the flag. */
  readonly flagHelp: string;
  exists(status: StatusReport): boolean;
  /** Saves the data. The result says what to do if this user or node cannot; undefined: it is saved. */
  save(file: string, status: StatusReport): Promise<string | undefined>;
  /** Replaces the data, and waits for up to `waitMs` until it is served; undefined: it does not wait. */
  restore(
    file: string,
    status: StatusReport,
    client: ControlClient,
    waitMs: number | undefined,
  ): Promise<void>;
}

export const commandFeatures: readonly FeatureCommands[] = inRankOrder<FeatureCommands>(registry);

export const featureData: readonly FeatureData[] = commandFeatures.flatMap(
  ({ data }) => data ?? [],
);

export async function hostWarnings(
  client: ControlClient,
  config: ClusterConfig,
): Promise<readonly string[]> {
  const lines = commandFeatures.map((feature) => feature.hostWarnings?.(client, config) ?? []);
  return (await Promise.all(lines)).flat();
}
