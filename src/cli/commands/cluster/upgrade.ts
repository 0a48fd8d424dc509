import { integer, string as text } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import { featureStatuses } from '../../../api/feature-status.ts';
import { problemsOf } from '../../../api/problems.ts';
import type { StatusReport } from '../../../api/requests.ts';
import { firstVersionOf, LOWEST_LEVEL, levelOfVersion } from '../../../model/former-levels.ts';
import type { NodeId } from '../../../model/ids.ts';
import { KEPT_EVENTS_LEVEL } from '../../../model/levels.ts';
import { withoutRevision } from '../../../model/package-manager/package-manager.ts';
import { hasRaiseEffects, raiseEffects } from '../../../model/raise-effects.ts';
import { compareVersions } from '../../../model/rules/condition-holds.ts';
import { VERSION } from '../../../model/version.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { untiedWarnings } from '../../apply/data-warnings.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { confirm, isAtTerminal } from '../../confirm.ts';
import { upgradeFindings } from '../../doctor/upgrade-findings.ts';
import { dryRunFlag, durationFlag, switchFlag, yesFlag } from '../../flags.ts';
import { changesBetween } from '../../levels/changes-between.ts';
import { checkReconnect, reconnectObstacle } from '../../nodes/check-reconnect.ts';
import { sharedWitnesses } from '../../shared-witness.ts';
import { otherBuilds, otherKinds } from '../../upgrade/installed-package.ts';
import { askLowering, refuseFormerLevel, untilConverted } from '../../upgrade/lower-level.ts';
import {
  readPackageFile,
  refuseFormerLog,
  type UpgradePackage,
} from '../../upgrade/package-version.ts';
import { repositoryVersion } from '../../upgrade/repository-version.ts';
import {
  isDowngrade,
  quorumObstacle,
  upgradeObstacle,
  upgradeOrder,
} from '../../upgrade/upgrade-plan.ts';
import { upgradeNode, watchAfter } from '../../upgrade/upgrade-run.ts';
import { UserError } from '../../user-error.ts';

interface UpgradeResult {
  readonly changed: boolean;
  readonly dryRun: boolean;
  readonly version: string | undefined;
  /** Upgraded by this run, in order. */
  readonly upgraded: readonly string[];
  /** Still to be upgraded. */
  readonly left: readonly string[];
  readonly level: number;
}

const NODE_TIMEOUT_MS = 300_000;
const FINAL =
  'and raise the feature level if that version has a higher one. Its changes apply from then on. With --keep-level you decide later';

export default class ClusterUpgrade extends ClusterCommand {
  static override summary = 'Upgrade all nodes one after the other, without downtime.';
  static override examples: string[] = [
    'cluster upgrade --to latest',
    'cluster upgrade --package ./holdfast_0.2.1100-1_amd64.deb',
    'cluster upgrade --package ./holdfast_0.2.1100-1_amd64.deb --pause-after bravo --keep-level',
    'cluster upgrade --finish',
    'cluster upgrade --level 20',
  ];
  static override flags: FlagInput<{
    to: string | undefined;
    package: string | undefined;
    'pause-after': string | undefined;
    'keep-level': boolean;
    finish: boolean;
    level: number | undefined;
    timeout: number | undefined;
    yes: boolean;
    'dry-run': boolean;
  }> = {
    to: text({
      description: 'version to install from the repository of each node',
      helpValue: 'latest|VERSION',
    }),
    package: text({ description: 'deb, rpm or tarball to install', helpValue: 'FILE' }),
    'pause-after': text({
      description: 'pause after this node, or after N nodes; the same command continues',
      helpValue: 'NODE|N',
    }),
    'keep-level': switchFlag(
      'do not raise the feature level, so that older versions can still join',
    ),
    finish: switchFlag('raise the feature level after an upgrade, and nothing else'),
    level: integer({
      description: 'lower the feature level for a downgrade, and nothing else',
      helpValue: 'N',
      min: LOWEST_LEVEL,
    }),
    timeout: durationFlag('timeout', 'timeout for each node (5min)'),
    yes: yesFlag(),
    'dry-run': dryRunFlag(),
  };

  async run(): Promise<UpgradeResult> {
    const { flags } = await this.parse(ClusterUpgrade);
    const aims = [flags.to, flags.package, flags.finish || undefined, flags.level];
    if (aims.filter((it) => it !== undefined).length !== 1) {
      throw new UserError(
        'bad-request',
        'exactly one of --to VERSION, --package FILE, --finish and --level N is required',
      );
    }
    if (flags.level !== undefined) return this.#lower(flags.level, flags);
    const found = await wantedPackage(flags.to, flags.package);
    if (found === undefined) return this.#finishAlone(undefined, flags);
    refuseFormerLog(found);
    const status = await this.client.status();
    refuseFormerLevel(found.version, status);
    const rebuilt = await otherBuilds(this.client, status, found);
    const outdated = upgradeOrder(status, found.version, rebuilt);
    const shared = await sharedWitnesses(this.client, status, outdated);
    const nodes = outdated.filter((node) => !shared.has(node));
    const unfit = await otherKinds(this.client, nodes, found);
    const fit = nodes.filter((node) => !unfit.has(node));
    const needs = [...unfit].map(([node, kind]) => `${node} needs ${kind}`);
    if (fit.length === 0 && needs.length > 0) {
      const message = `no outdated node can install this file: ${needs.join(', ')}`;
      throw new UserError('bad-request', message, 'take that file, or --to VERSION');
    }
    const batch = fit.slice(0, batchSize(flags['pause-after'], fit));
    this.#showPlan(status, found, batch);
    if (flags['dry-run'] && nodes.length > 0)
      await this.#listEffects(status, levelOfVersion(found.version));
    if (flags['dry-run']) await this.#showClosedPort(status, batch);
    else await checkReconnect(this.client, status, batch);
    for (const need of needs) this.log(`note: ${need}: run the command again with that file`);
    for (const node of shared) {
      this.log(`note: ${node} is a shared witness: upgrade the package on its own machine`);
    }
    if (flags['dry-run'] || nodes.length === 0) {
      const changed = nodes.length > 0;
      if (!changed && !flags['keep-level']) return this.#finishAlone(found.version, flags);
      return {
        ...this.#result(status, found.version, [], nodes),
        changed: changed && flags['dry-run'],
        dryRun: flags['dry-run'],
      };
    }
    const what = `upgrade ${batch.join(', ')} to ${nameOf(found)}`;
    const mayRaise = !flags['keep-level'] && batch.length === nodes.length;
    const final = mayRaise && mayKnowMore(found.version, status) ? `, ${FINAL}` : '';
    const isListed = mayRaise && (await this.#listEffects(status, levelOfVersion(found.version)));
    await confirm(`${what}${final}`, status.cluster, flags.yes);
    const upgraded = await this.#upgrade(status, found, batch, rebuilt, flags.timeout);
    const left = nodes.filter((node) => !batch.includes(node));
    if (left.length === 0 && !flags['keep-level'])
      return this.#finish(upgraded, found.version, isListed);
    this.log(
      left.length > 0
        ? `paused; still to be upgraded: ${left.join(', ')} (run the command again)`
        : 'all nodes are upgraded; to raise the feature level: holdfast cluster upgrade --finish',
    );
    return this.#result(await this.client.status(), found.version, upgraded, left);
  }

  /** One after the other; a node that loses its lease on the way has stopped and started its resources. */
  async #upgrade(
    before: StatusReport,
    found: UpgradePackage,
    nodes: readonly NodeId[],
    rebuilt: ReadonlySet<NodeId>,
    timeoutMs = NODE_TIMEOUT_MS,
  ): Promise<readonly string[]> {
    const { file, version } = found;
    const source = file === undefined ? { version: nameOf(found) } : { file };
    const losses = new LeaseLosses(before, (node) => {
      const text = `${node} lost its lease during the upgrade: its resources were stopped, and started again there or elsewhere`;
      process.stderr.write(`warning: ${text}\n`);
    });
    const look = (status: StatusReport): void => losses.look(status);
    for (const node of nodes) {
      const say = (text: string): void => this.logToStderr(`${node}: ${text}`);
      const build = rebuilt.has(node) ? found.build : undefined;
      const step = { node, source, version, build, begun: before, look, say, timeoutMs };
      await upgradeNode(this.client, step);
      this.logToStderr(`${node}: runs ${nameOf(found)}`);
    }
    await watchAfter(this.client, look);
    return nodes;
  }

  #showPlan(status: StatusReport, found: UpgradePackage, nodes: readonly NodeId[]): void {
    const name = nameOf(found);
    if (nodes.length === 0) this.log(`unchanged: all nodes run ${name}`);
    else this.log(`to version ${name}, one after the other: ${nodes.join(', ')}`);
    const problems = problemsOf(status);
    const [first] = nodes;
    const obstacle =
      first &&
      (isDowngrade(status, first, found.version)
        ? quorumObstacle(status, first)
        : upgradeObstacle(status, problems, first));
    if (obstacle !== undefined) this.log(`it cannot begin yet: ${obstacle}`);
    const away = status.facts.members.filter(({ presence }) => presence !== 'joined');
    for (const { node } of away) {
      this.log(`note: ${node} is offline: upgrade its package by hand before it joins again`);
    }
  }

  async #showClosedPort(status: StatusReport, nodes: readonly NodeId[]): Promise<void> {
    const obstacle = await reconnectObstacle(this.client, status, nodes);
    if (obstacle !== undefined) this.log(`it cannot begin yet: ${obstacle}`);
  }

  /** Prints each resource that will behave differently. Returns whether there is one. */
  async #listEffects(status: StatusReport, level: number): Promise<boolean> {
    if (!hasRaiseEffects(status.facts, level)) return false;
    const effects = [
      ...raiseEffects((await this.client.config()).config, status.facts, level),
      ...featureStatuses.flatMap((feature) => feature.raiseEffects?.(status) ?? []),
    ];
    for (const { subject, text, fix } of effects) {
      this.log(safeText(`change for ${subject}: ${text}`));
      this.log(safeText(`  ${fix}`));
    }
    return effects.length > 0;
  }

  /** No node is upgraded, so no question has been asked yet. Scripts need `--yes` only if a resource will behave differently. */
  async #finishAlone(
    version: string | undefined,
    { yes, 'dry-run': dryRun }: { readonly yes: boolean; readonly 'dry-run': boolean },
  ): Promise<UpgradeResult> {
    const status = await this.client.status();
    const { level = 1, members } = status.facts;
    const next = Math.min(...members.map((member) => member.level ?? 1));
    const result = { ...this.#result(status, version, [], []), dryRun };
    if (next <= level) {
      this.log(unchangedText(level));
      return result;
    }
    const what = `raise the feature level from ${level} to ${next}: ${wayBack(level)}`;
    const isRead = dryRun || (isAtTerminal() && !yes);
    if (dryRun) this.log(`would ${what}`);
    if (isRead) await this.#showChanges(status, level, next);
    const isListed = await this.#listEffects(status, next);
    if (dryRun) return { ...result, changed: true };
    if (isRead || isListed) await confirm(what, status.cluster, yes);
    return this.#finish([], version, isListed);
  }

  async #showChanges({ facts, wallMs }: StatusReport, from: number, to: number): Promise<void> {
    const { config } = await this.client.config();
    for (const text of changesBetween(from, to)) this.log(`- ${text}`);
    for (const { text } of await upgradeFindings(config, { facts, wallMs }))
      this.log(`note: ${text}`);
    this.log('the remedies for these changes: /usr/share/doc/holdfast/reference/upgrade-notes.md');
  }

  async #lower(
    level: number,
    { yes, 'dry-run': dryRun }: { readonly yes: boolean; readonly 'dry-run': boolean },
  ): Promise<UpgradeResult> {
    const status = await this.client.status();
    const from = status.facts.level ?? 1;
    if (level > from) {
      const message = `--level ${level}: the cluster has feature level ${from}`;
      throw new UserError('bad-request', message, 'to raise it: holdfast cluster upgrade --finish');
    }
    const result = { ...this.#result(status, undefined, [], []), changed: level < from, dryRun };
    const what = `lower the feature level from ${from} to ${level}: the later features and fixes end${lossOfEvents(level)}`;
    const say = (text: string): void => this.logToStderr(text);
    if (level < from) await askLowering(this.client, { level, dryRun: true }, say);
    this.doubt(untiedWarnings(status, level));
    if (dryRun) {
      this.log(level < from ? `would ${what}` : `unchanged: the feature level is ${level}`);
      return result;
    }
    if (level < from) {
      await confirm(what, status.cluster, yes);
      await askLowering(this.client, { level, dryRun }, say);
    }
    await untilConverted(this.client, status, level);
    this.log(`the feature level is ${level}: versions from ${firstVersionOf(level)} can run`);
    this.log('next: holdfast cluster upgrade --package FILE');
    return { ...result, level };
  }

  /** Raises the feature level to the highest one that all nodes support. */
  async #finish(
    upgraded: readonly string[],
    version: string | undefined,
    listed: boolean,
  ): Promise<UpgradeResult> {
    const { level: from = 1 } = (await this.client.status()).facts;
    const done = await this.client.ask('raise-level', listed ? { listed } : {});
    const status = await this.client.status();
    const level = status.facts.level ?? 1;
    this.log(
      done.changed ? `the feature level is now ${level}: ${wayBack(from)}` : unchangedText(level),
    );
    if (done.changed) this.log('holdfast doctor names the settings whose meaning has changed');
    const changed = done.changed || upgraded.length > 0;
    return { ...this.#result(status, version, upgraded, []), changed };
  }

  #result(
    status: StatusReport,
    version: string | undefined,
    upgraded: readonly string[],
    left: readonly string[],
  ): UpgradeResult {
    const level = status.facts.level ?? 1;
    return { changed: upgraded.length > 0, dryRun: false, version, upgraded, left, level };
  }
}

function wayBack(from: number): string {
  return from < LOWEST_LEVEL
    ? 'a downgrade is no longer possible'
    : `a downgrade needs "holdfast cluster upgrade --level ${from}" first${lossOfEvents(from)}`;
}

function lossOfEvents(level: number): string {
  return level < KEPT_EVENTS_LEVEL ? ', and the past events are deleted' : '';
}

/** This program does not know the level of a newer version. */
function mayKnowMore(version: string, { facts }: StatusReport): boolean {
  return compareVersions(version, VERSION) > 0 || levelOfVersion(version) > (facts.level ?? 1);
}

function unchangedText(level: number): string {
  return `unchanged: feature level ${level} is the highest that all nodes support`;
}

async function wantedPackage(
  to: string | undefined,
  file: string | undefined,
): Promise<UpgradePackage | undefined> {
  if (to === undefined) return file === undefined ? undefined : readPackageFile(file);
  const build = await repositoryVersion(to);
  return { file: undefined, version: withoutRevision(build), build };
}

/** The version with its revision, if it has one. */
function nameOf({ version, build }: UpgradePackage): string {
  return build ?? version;
}

/** How many of the nodes come before the pause. */
function batchSize(pauseAfter: string | undefined, nodes: readonly string[]): number {
  if (pauseAfter === undefined) return nodes.length;
  if (/^[1-9]\d*$/.test(pauseAfter)) return Number(pauseAfter);
  const at = nodes.indexOf(pauseAfter);
  if (at >= 0) return at + 1;
  const message = `--pause-after: '${pauseAfter}' is not one of ${nodes.join(', ')}`;
  throw new UserError('bad-request', message);
}

/** Notices nodes that lose their lease while something else is being done. */
export class LeaseLosses {
  /** The incarnations of the nodes that were members when last seen. */
  readonly #incarnations = new Map<string, number>();
  readonly #lost = new Set<string>();
  readonly #report: (node: string) => void;

  /** `report` is called once for each node. */
  constructor(status: StatusReport, report: (node: string) => void) {
    this.#report = report;
    for (const { node, incarnation, presence } of status.facts.members) {
      if (presence === 'joined') this.#incarnations.set(node, incarnation);
    }
  }

  /** Call it with every status on the way: a node that lost its lease joins again with another incarnation. */
  look({ facts }: StatusReport): void {
    for (const { node, incarnation, presence } of facts.members) {
      const before = this.#incarnations.get(node);
      if (presence === 'joined') this.#incarnations.set(node, incarnation);
      else this.#incarnations.delete(node);
      // A node that had left, or leaves in good order, has no lease to lose.
      const hasLost = presence === 'joined' ? before !== incarnation : presence !== 'left';
      if (before === undefined || !hasLost || this.#lost.has(node)) continue;
      this.#lost.add(node);
      this.#report(node);
    }
  }
}
