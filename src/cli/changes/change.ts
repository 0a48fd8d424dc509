import type { StatusReport } from '../../api/requests.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient, DoneAnswer } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { AGREED_CLOCK_LEVEL } from '../../model/levels.ts';
import { commandFeatures } from '../feature-commands.ts';

/** Options that every writing verb has. */
export interface ChangeOptions {
  /** How long to wait for the cluster to settle; undefined: not at all. */
  readonly waitMs: number | undefined;
  readonly dryRun: boolean;
  /** Looks at the new text of the configuration, and throws where it is not to be taken. */
  readonly check?: (text: string, before?: ClusterConfig) => Promise<void>;
  /** Calls `write` for this new text, or throws. The wait for the result comes afterwards. */
  readonly around?: (text: string, write: () => Promise<Done>) => Promise<Done>;
  /** With --wait: a resource that must run afterwards, also if it was broken before. */
  readonly mustRun?: string;
  /** That resource starts on another node. */
  readonly isMove?: boolean;
  /** The change applies a whole file. */
  readonly isFile?: boolean;
  /** The names in that file, if it is only a part of the configuration. */
  readonly names?: readonly string[] | undefined;
  /** The end that the change sets was computed from `--for`. */
  readonly isTimed?: boolean | undefined;
}

/** The result of a writing verb. */
export interface ChangeResult {
  readonly changed: boolean;
  readonly dryRun: boolean;
  /** Index of the log entry whose effects are the change's; 0 where nothing was written. */
  readonly index: number;
  /** With --dry-run: what the cluster would do. */
  readonly plan: readonly string[];
  /** With --dry-run: what should run and would not, with the reason. */
  readonly notRunning?: readonly string[];
  /** The cluster after it has settled, with --wait. */
  readonly status: StatusReport | undefined;
}

export type ConfigEdit = (text: string, config: ClusterConfig) => string;

/** Attempts if other changes come in between. */
const TRIES = 20;
/** Longest pause between them; random, so that two scripts do not collide each time. */
const STEP_MS = 20;

/**
 * Reads the text of the configuration, edits it and writes it back; if it has changed meanwhile, again with the new
 * text.
 */
export async function changeConfig(
  client: ControlClient,
  what: string,
  edit: ConfigEdit,
  options: ChangeOptions,
): Promise<ChangeResult> {
  // An older agent would refuse the argument.
  const isTimed =
    options.isTimed && ((await client.status()).facts.level ?? 1) >= AGREED_CLOCK_LEVEL;
  for (let attempt = 1; ; attempt += 1) {
    const { isCurrent, version, config, source } = await client.config();
    const text = source ?? (await generatedText(config));
    const edited = await withOwners(text, edit(text, config), config);
    const isSame = edited === text;
    // Where the text may be old the cluster has to say so.
    if (isSame && isCurrent) return finish(client, { changed: false }, options);
    await options.check?.(edited, config);
    try {
      const change = { text: edited, ifVersion: version, what, ...(isTimed && { isTimed }) };
      return await writeText(client, change, isSame, options);
    } catch (error) {
      const met = error instanceof ClusterError && error.code === 'conflict';
      if (!met || attempt >= TRIES) throw error;
      await new Promise((resolve) => setTimeout(resolve, Math.random() * STEP_MS));
    }
  }
}

/** An edited text in which the parts of the configuration do not name what the edit has deleted. */
async function withOwners(
  before: string,
  edited: string,
  { parts }: ClusterConfig,
): Promise<string> {
  if (parts === undefined || edited === before) return edited;
  const { withoutGoneThings } = await import(
    '../../model/config-file/named-parts/edit-named-parts.ts'
  );
  return withoutGoneThings(before, edited);
}

/** A new text of the configuration. */
export type NewText = Omit<Parameters<ControlClient['configure']>[0], 'dryRun'>;

/** Replaces the text of the configuration, or tries that out. `isSame`: it equals the text that it replaces. */
export function writeText(
  client: ControlClient,
  change: NewText,
  isSame: boolean,
  options: ChangeOptions,
): Promise<ChangeResult> {
  const write = async (): Promise<Done> => {
    for (const feature of commandFeatures) await feature.checkText?.(client, change.text);
    const done = await client.configure({ ...change, dryRun: options.dryRun });
    if (!options.dryRun || isSame) return done;
    const { previewText } = await import('./preview.ts');
    return previewText(client, change.text);
  };
  return makeChange(client, () => options.around?.(change.text, write) ?? write(), options);
}

/** The result of a request, or of a simulated one, which has no entry in the log. */
export interface Done extends Partial<Pick<DoneAnswer, 'index'>> {
  readonly changed: boolean;
  /** The steps of a simulation. */
  readonly steps?: readonly string[];
  /** The result of a simulation: the resources that should run and would not, each with the reason. */
  readonly notRunning?: readonly string[];
}

/** The text of a configuration that was never written as a text. */
export async function generatedText(config: ClusterConfig): Promise<string> {
  const { writeConfig } = await import('../../model/config-file/write-config.ts');
  return writeConfig(config);
}

/** Makes a change, or tries it out; with --wait, waits for its result and throws if that does not run. */
export async function makeChange(
  client: ControlClient,
  write: () => Promise<Done>,
  { waitMs, dryRun, mustRun, isMove, isFile, names }: ChangeOptions,
): Promise<ChangeResult> {
  const before = waitMs === undefined || dryRun ? undefined : await client.status();
  const { changed, index = 0, steps: plan = [], notRunning = [] } = await write();
  const result = { changed, dryRun, index, plan, notRunning };
  if (before === undefined || waitMs === undefined) return { ...result, status: undefined };
  const { waitForResult } = await import('../waiting/wait-for-result.ts');
  const written = { before, index, changed, waitMs, mustRun, isMove, isFile, names };
  return { ...result, status: await waitForResult(client, written) };
}

/** The same where nothing is written: there is nothing to change, or it is a dry run. */
export function finish(
  client: ControlClient,
  done: Done,
  options: ChangeOptions,
): Promise<ChangeResult> {
  return makeChange(client, async () => done, options);
}
