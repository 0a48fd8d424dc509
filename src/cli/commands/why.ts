import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { endOfMaintenance } from '../../api/disarm-problems.ts';
import { lacksThatMatter, repairOf } from '../../api/readiness-problems.ts';
import type { StatusReport } from '../../api/requests.ts';
import { updateProblem, updatesIn } from '../../api/update-problems.ts';
import { usableCommand } from '../../api/usable-advice.ts';
import { viewOf } from '../../api/view/cluster-view.ts';
import { nodeViews } from '../../api/view/node-view.ts';
import type { WhyAnswer } from '../../client/control-client.ts';
import { explained } from '../../explain/explain.ts';
import { explainNodes, type NodeVerdict } from '../../explain/explain-nodes.ts';
import { INFINITY_SCORE, type ResourceConfig } from '../../model/config.ts';
import { primitiveOf, type ResourceId, resourceId } from '../../model/ids.ts';
import { kindOf, unitOf } from '../../model/kinds/kinds.ts';
import { type LeaseClass, leaseClassText } from '../../model/lease/lease-class.ts';
import { waitsTexts } from '../../model/patience/patience-text.ts';
import type { Candidate, Placement } from '../../model/plan.ts';
import { lackNotices, lacksAbout, type NodeLack } from '../../model/readiness/lacks.ts';
import { reasonText } from '../../model/reason-text.ts';
import { allPrimitives, primitivesOf, resourceById } from '../../model/resources/resources.ts';
import { sparedText } from '../../model/standing/harm.ts';
import { safeText, wrap } from '../../screen/safe-text.ts';
import { remedyLines } from '../../screen/survival-lines.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { commandFeatures } from '../feature-commands.ts';
import { switchFlag } from '../flags.ts';
import { checkKnown, resourceNames } from '../known-names.ts';
import { explainNode, verdictText } from '../nodes/why-node.ts';

interface WhyResult
  extends Pick<WhyAnswer, 'resource' | 'explanation' | 'placements' | 'patience' | 'leaseClasses'> {
  /** The verdicts by instance: each node, whether it could run it, and what keeps it from there. */
  readonly nodes: Readonly<Record<string, readonly NodeVerdict[]>>;
  /** What nodes lack for it; absent: nothing. */
  readonly lacks?: readonly NodeLack[];
  /** Only if a node was named: its verdict for each resource. */
  readonly verdicts?: Readonly<Record<string, NodeVerdict>>;
}

/** The additions of `holdfast why` to its sentence. */
interface WhyMore {
  readonly allNodes: boolean;
  readonly scores: boolean;
  /** Columns of the terminal; undefined: what is long stays on its line. */
  readonly width?: number;
  readonly lacks?: readonly NodeLack[];
}

export default class Why extends ClusterCommand {
  static override summary = 'Explain why a resource or task runs where it does.';
  static override examples: string[] = [
    'why web',
    'why web --all-nodes',
    'why web --scores',
    'why alpha',
  ];
  static override args: ArgInput<{ resource: string }> = {
    resource: string({
      description: 'resource, group, clone, task, systemd unit or node',
      required: true,
    }),
  };
  static override flags: FlagInput<{ 'all-nodes': boolean; scores: boolean }> = {
    'all-nodes': switchFlag('for each node: what excludes it, and what would change that'),
    scores: switchFlag('for each node: the parts of its score'),
  };

  async run(): Promise<WhyResult> {
    const { args, flags } = await this.parse(Why);
    const status = await this.client.status();
    const { resources } = status;
    const isResource = resourceNames(resources).includes(args.resource);
    const other = isResource ? undefined : await this.#whyOther(args.resource, status);
    if (other !== undefined) return other;
    const name = isResource
      ? args.resource
      : (resourceOfUnit(status, args.resource) ?? args.resource);
    checkKnown('resource', name, resourceNames(resources));
    if (name !== args.resource) this.log(safeText(`${args.resource} is the unit of ${name}`));
    const planned = withRepair(await this.client.ask('why', { resource: name }), status);
    const found = resourceById(status, resourceId(name));
    const parts = found === undefined ? [] : primitivesOf(found).map(({ id }) => id);
    const answer = withEmergencyRun(planned, status, parts);
    const lacks = lacksAbout(lacksThatMatter(status), (id) => parts.includes(id));
    const more = { allNodes: flags['all-nodes'], scores: flags.scores, width: this.width, lacks };
    this.log(whyLines(answer, resources, more).join('\n'));
    for (const spared of status.spared ?? []) {
      const isThere = viewOf(status).instances.some(
        (it) =>
          it.node === spared.node &&
          it.last !== 'stopped' &&
          parts.includes(primitiveOf(it.instance)),
      );
      if (isThere) this.log(wrap(safeText(sparedText(spared)), this.width).join('\n'));
    }
    for (const shown of updatesIn(status)) {
      if (!shown.update.primitives.some((id) => parts.includes(id))) continue;
      const { text, next, remedies } = updateProblem(shown);
      const advice = remedies ? remedyLines(remedies, this.width) : next ? [`  ${next}`] : [];
      this.log([...wrap(safeText(text), this.width), ...advice].join('\n'));
    }
    const { resource, explanation, placements, patience, leaseClasses } = answer;
    const nodes = Object.fromEntries(
      placements.map((item) => [item.instance, explainNodes(item, resources)]),
    );
    return {
      resource,
      explanation,
      placements,
      nodes,
      patience,
      leaseClasses,
      ...(lacks.length > 0 && { lacks }),
    };
  }

  /** Explains a node, or what a feature places, such as a task. Undefined: the name is neither. */
  async #whyOther(name: string, status: StatusReport): Promise<WhyResult | undefined> {
    for (const feature of commandFeatures) {
      const found = await feature.why?.(this.client, status, name);
      if (found === undefined) continue;
      for (const text of found.sentences) this.log(wrap(safeText(text), this.width).join('\n'));
      const { resource, explanation, placements } = found.answer;
      return { resource, explanation, placements, nodes: {} };
    }
    const view = nodeViews(status).find(({ node }) => node === name);
    if (view === undefined) return undefined;
    const { verdicts, lines } = await explainNode(this.client, status, view);
    for (const line of lines) this.log(safeText(line));
    const resource = resourceId(name);
    return { resource, explanation: undefined, placements: [], nodes: {}, verdicts };
  }
}

function resourceOfUnit(status: StatusReport, name: string): string | undefined {
  const short = (unit: string | undefined): string | undefined => unit?.replace(/\.service$/, '');
  return allPrimitives(status).find(({ agent }) => short(unitOf(agent)) === short(name))?.id;
}

function withRepair(answer: WhyAnswer, status: StatusReport): WhyAnswer {
  if (answer.explanation === undefined) return answer;
  const { state, reason, statement, causes, command } = answer.explanation;
  // A plan knows a disarmed cluster only as one in maintenance.
  const isMaintenance = command === 'holdfast maintenance off';
  const repair = repairOf(causes, status) ?? (isMaintenance ? endOfMaintenance(status) : undefined);
  const advised = repair ?? command;
  if (advised === undefined) return answer;
  // The plan may point to the command that was just typed.
  const next =
    advised === `holdfast why ${answer.resource}`
      ? 'holdfast events'
      : usableCommand(advised, status, state === 'running' ? undefined : answer.resource);
  if (next === command) return answer;
  return { ...answer, explanation: { ...explained(state, reason, statement, next), causes } };
}

/** The agent does not monitor what `run-here` has started, and takes it for stopped. */
function withEmergencyRun(
  answer: WhyAnswer,
  { emergencyRuns = [], self }: StatusReport,
  parts: readonly ResourceId[],
): WhyAnswer {
  const { resource, explanation } = answer;
  const running = emergencyRuns.filter((run) => run.isRunning && parts.includes(run.resource));
  if (running.length === 0) return answer;
  const isWhole = running.length === parts.length;
  const what = isWhole ? resource : `a part of ${resource}`;
  const text = `${what} runs on ${self}, because run-here has started it. The cluster has not taken it over yet`;
  const state = isWhole ? 'running' : 'unknown';
  return { ...answer, explanation: explained(state, explanation?.reason, text, 'holdfast status') };
}

/** The sentence, its command on the next line, and the nodes or scores if they were requested. */
export function whyLines(
  answer: WhyAnswer,
  resources: readonly ResourceConfig[],
  { allNodes, scores, width = Number.POSITIVE_INFINITY, lacks = [] }: WhyMore,
): readonly string[] {
  const { explanation, placements, resource } = answer;
  if (explanation === undefined) return [`no decision about ${resource} yet`];
  const { statement, command } = explanation;
  const notices = lackNotices(lacks).filter(({ next }) => next !== command);
  return [
    ...wrap(safeText(statement), width),
    ...(command === undefined ? [] : [`  ${safeText(command)}`]),
    ...notices.flatMap(({ text, next }) => [...wrap(safeText(text), width), `  ${safeText(next)}`]),
    ...waitsTexts(answer.patience ?? {}).flatMap((text) => wrap(safeText(text), width)),
    ...classTexts(answer.leaseClasses ?? [], resources).flatMap((text) =>
      wrap(safeText(text), width),
    ),
    ...(allNodes ? titled(placements, (placement) => nodeLines(placement, resources)) : []),
    ...(scores ? titled(placements, scoreLines) : []),
  ];
}

/** Addresses, and resources that need no lease, would only add lines that are the same in every cluster. */
function classTexts(
  classes: readonly LeaseClass[],
  resources: readonly ResourceConfig[],
): readonly string[] {
  const addresses = allPrimitives({ resources }).filter(({ agent }) => kindOf(agent).setsAddresses);
  return classes
    .filter(({ kind, resource }) => kind !== 'keep' && addresses.every(({ id }) => id !== resource))
    .map(leaseClassText);
}

/** Members of a group are placed together: equal explanations of several instances are printed once. */
function titled(
  placements: readonly Placement[],
  linesOf: (placement: Placement) => readonly string[],
): readonly string[] {
  const byText = new Map<string, { lines: readonly string[]; instances: string[] }>();
  for (const placement of placements) {
    const lines = linesOf(placement);
    const key = lines.join('\n');
    const same = byText.get(key);
    if (same === undefined) byText.set(key, { lines, instances: [placement.instance] });
    else same.instances.push(placement.instance);
  }
  return [...byText.values()].flatMap(({ lines, instances }) => [
    `${instances.join(', ')}:`,
    ...lines.map((line) => `  ${safeText(line)}`),
  ]);
}

function nodeLines(placement: Placement, resources: readonly ResourceConfig[]): readonly string[] {
  const verdicts = explainNodes(placement, resources);
  const width = Math.max(0, ...verdicts.map(({ node }) => node.length));
  return verdicts.map((verdict) => `${verdict.node.padEnd(width)}  ${verdictText(verdict)}`);
}

function scoreLines({ candidates }: Placement): readonly string[] {
  const width = Math.max(0, ...candidates.map(({ node }) => node.length));
  return candidates.map((candidate) => {
    const score = scoreText(candidate.score).padStart(9);
    const faults = candidate.faults?.map(({ kind }) => `; fault: ${kind}`).join('') ?? '';
    return `${candidate.node.padEnd(width)}  ${score}${sumText(candidate)}${faults}`;
  });
}

/** ` = 100 (rule l prefers alpha) + 1 (it was on alpha before)`. */
function sumText({ reasons, terms }: Candidate): string {
  if (terms === undefined) {
    return reasons.length === 0 ? '' : `: ${reasons.map(reasonText).join(', ')}`;
  }
  const parts = terms.map(({ score, reason }, index) => {
    const sign = index === 0 ? (score < 0 ? '-' : '') : score < 0 ? '- ' : '+ ';
    return `${sign}${scoreText(Math.abs(score))} (${reasonText(reason)})`;
  });
  return parts.length === 0 ? '' : ` = ${parts.join(' ')}`;
}

function scoreText(score: number): string {
  if (Math.abs(score) < INFINITY_SCORE) return String(score);
  return score < 0 ? '-INFINITY' : 'INFINITY';
}
