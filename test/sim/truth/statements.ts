/**
 * What a node says about the cluster, as statements that can be true or false. They are read from the tables and texts
 * that people and monitoring systems get, not from the data behind them.
 */

import { problemsOf } from '../../../src/api/problems.ts';
import type { StatusReport } from '../../../src/api/requests.ts';
import { viewOf } from '../../../src/api/view/cluster-view.ts';
import { nodeViews } from '../../../src/api/view/node-view.ts';
import { resourceViews } from '../../../src/api/view/resource-view.ts';
import { seenStatus } from '../../../src/api/view/seen-status.ts';
import type { Explanation } from '../../../src/explain/explain.ts';
import type { ClusterEvent } from '../../../src/model/event.ts';
import { primitiveOf, type ResourceId } from '../../../src/model/ids.ts';
import { chainTo } from '../../../src/model/resources/resource-settings.ts';
import { primitivesOf, resourceById } from '../../../src/model/resources/resources.ts';
import { warmGroupOf } from '../../../src/model/resources/warm-standby.ts';
import { works } from '../../../src/model/status.ts';
import { headlineOf } from '../../../src/screen/headline.ts';
import { metricsText } from '../../../src/screen/metrics-text.ts';
import { checkedCluster } from '../../../src/screen/plugin-result.ts';
import { seenTimeline } from '../../../src/screen/seen-timeline.ts';
import { nodeTable, resourceTable } from '../../../src/screen/status-screen.ts';
import type { Row } from '../../../src/screen/table.ts';
import { timelineOf } from '../../../src/timeline/timeline.ts';

/** Resources are primitives; a copy of a clone counts as its primitive. */
export type Claim =
  | { readonly kind: 'runs' | 'absent'; readonly resource: string; readonly node: string }
  | { readonly kind: 'somewhere' | 'nowhere'; readonly resource: string }
  /** The asked node does not know where it runs. */
  | { readonly kind: 'unknown'; readonly resource: string }
  /** It is being started or stopped, or has failed. */
  | { readonly kind: 'unsettled'; readonly resource: string }
  | { readonly kind: 'up' | 'away'; readonly node: string }
  | { readonly kind: 'nodes-up'; readonly count: number };

export interface Statement {
  /** The command, and the words in its output. */
  readonly said: string;
  readonly claim: Claim;
  /** The node that has reported it, if that is neither the asked one nor the one in the claim. */
  readonly via?: string;
}

export interface Age {
  /** Of the facts about its resources; undefined: they are not shown as known. */
  readonly factsMs: number | undefined;
  /** The greatest age of news from that node while all works. */
  readonly limitMs: number;
}

/** The promoted role of a primitive counts as a resource of its own, with this name. */
export function promoted(resource: string): string {
  return `promoted ${resource}`;
}

/** The ages that a status gives for the other nodes. */
export function agesIn(status: StatusReport): ReadonlyMap<string, Age> {
  const views = nodeViews(status);
  return new Map(
    status.progress?.map(({ node, ageLimitMs: limitMs }) => {
      const view = views.find((item) => item.node === node);
      return [node, { factsMs: view?.runsUnknown ? undefined : view?.ageMs, limitMs }];
    }),
  );
}

/** The statements of `status` (the status page has the same tables), `check` and `/metrics`. */
export function statusStatements(status: StatusReport): readonly Statement[] {
  const changing = changingResources(status);
  return [
    ...headStatements(status),
    ...nodeStatements(status, changing),
    ...resourceStatements(status),
    ...problemStatements(status),
    ...checkStatements(status, changing),
    ...metricStatements(status, changing),
  ];
}

/** The statements of `why`. */
export function whyStatements(
  status: StatusReport,
  resource: string,
  { statement, state }: Explanation,
): readonly Statement[] {
  const parts = primitivesIn(status, resource);
  const nodes = nodesOf(status);
  const claims: Claim[] = [];
  const places = /(?<!part of )\b(\S+) runs on ((?:(?! since |, but )[^;.])+)/g;
  for (const [, name = '', where = ''] of statement.matchAll(places)) {
    const named = name === 'it' ? parts : primitivesIn(status, name);
    for (const node of namesIn(where, nodes)) claims.push(...each('runs', named, node));
  }
  const [, absentOn] = /; it does not run on (\S+)$/.exec(statement) ?? [];
  const changing = changingResources(status);
  const steady = parts.filter((part) => !changing.has(part));
  if (absentOn !== undefined) claims.push(...each('absent', steady, absentOn));
  const [, primary = ''] = / is promoted on ((?:(?! since )[^;.])+)/.exec(statement) ?? [];
  for (const node of namesIn(primary, nodes))
    claims.push(...each('runs', parts.map(promoted), node));
  const [only, second] = parts;
  if (only !== undefined && second === undefined && isSingle(status, only)) {
    if (state === 'running') claims.push({ kind: 'somewhere', resource: only });
    if (state === 'stopped' && steady.length > 0) claims.push({ kind: 'nowhere', resource: only });
    if (state === 'unknown' && steady.length > 0) claims.push(unknownClaim(status, only));
  }
  return claims.map((claim) => ({ said: `why ${resource}: "${statement}"`, claim }));
}

/** Why `status` and `why` contradict each other about a resource; undefined: they do not. */
export function disagreement(
  status: StatusReport,
  resource: string,
  { state, statement }: Explanation,
): string | undefined {
  const shown = resourceViews(status).find(({ name }) => name === resource)?.state ?? state;
  const facts: readonly string[] = ['running', 'stopped', 'unknown'];
  const isWrong = facts.includes(shown) ? facts.includes(state) : state === 'unknown';
  if (shown === state || !isWrong) return undefined;
  return `status that ${resource} is ${shown}, but why says ${state}: "${statement}"`;
}

/** The statement of the last line of `timeline`: where a resource that runs only once is "until now". */
export function timelineStatements(
  status: StatusReport,
  resource: string,
  events: readonly ClusterEvent[],
): readonly Statement[] {
  if (!allPrimitives(status).includes(resource) || !isSingle(status, resource)) return [];
  const last = seenTimeline(
    status,
    timelineOf(events, (instance) => instance === resource),
  ).at(-1);
  if (last === undefined || changingResources(status).has(resource)) return [];
  const { node, also = [], isUnknown } = last;
  if (node === undefined) {
    const said = `timeline ${resource}: "${isUnknown ? 'unknown' : 'away'} until now (${last.why})"`;
    return [
      { said, claim: isUnknown ? unknownClaim(status, resource) : { kind: 'nowhere', resource } },
    ];
  }
  const said = `timeline ${resource}: "${[node, ...also].join(' ')} until now"`;
  return [node, ...also].map((place) => ({ said, claim: { kind: 'runs', resource, node: place } }));
}

/** Those of which the screen says that they may be there or not. */
function changingResources(status: StatusReport): ReadonlySet<string> {
  const steady: readonly string[] = ['running', 'stopped', 'unknown'];
  const views = resourceViews(status).filter(({ state }) => !steady.includes(state));
  return new Set(views.map(({ name }) => name));
}

function headStatements(status: StatusReport): readonly Statement[] {
  const { rest } = headlineOf(status, 0);
  return [
    { said: `status: "${rest}"`, claim: { kind: 'nodes-up', count: Number.parseInt(rest, 10) } },
  ];
}

function nodeStatements(status: StatusReport, changing: ReadonlySet<string>): readonly Statement[] {
  const steady = allPrimitives(status).filter((name) => !changing.has(name));
  const { head, rows } = nodeTable(status);
  return rows.flatMap((row) => {
    const cells = textsOf(row);
    const [node = ''] = (cells[0] ?? '').split(' ');
    const [state = '', runs = ''] = ['STATE', 'RUNS'].map((name) => cells[head.indexOf(name)]);
    const isMember = ['online', 'standby', 'maintenance', 'watching', 'leaving'].includes(state);
    const claims: Claim[] = isMember ? [{ kind: 'up', node }] : [];
    if (!isMember) claims.push({ kind: 'away', node });
    const listed = runs.split(' ');
    const isListed = node === status.self || (isMember && !runs.startsWith('unknown'));
    const isComplete = isListed && !runs.includes('(not all probed)');
    for (const resource of steady) {
      if (listed.includes(resource)) claims.push({ kind: 'runs', resource, node });
      else if (isComplete) claims.push({ kind: 'absent', resource, node });
    }
    return claims.map((claim) => ({ said: `status: "${cells.join(' ')}"`, claim }));
  });
}

function resourceStatements(status: StatusReport): readonly Statement[] {
  const views = resourceViews(status).filter(({ kind }) => kind === 'primitive');
  return resourceTable(status, views).rows.flatMap((row) => {
    const cells = textsOf(row);
    const [resource = '', state = '', places = ''] = cells;
    const claims = [...stateClaims(status, resource, state.split(' (')[0] ?? '')];
    if (state.startsWith('running') || state === 'no primary') {
      for (const node of namesIn(places, nodesOf(status))) {
        claims.push({ kind: 'runs', resource, node });
        if (!places.includes(`${node} (promoted)`)) continue;
        claims.push({ kind: 'runs', resource: promoted(resource), node });
      }
    }
    return claims.map((claim) => ({ said: `status: "${cells.join(' ')}"`, claim }));
  });
}

function stateClaims(status: StatusReport, resource: string, state: string): readonly Claim[] {
  if (state === 'running') return [{ kind: 'somewhere', resource }];
  if (state === 'unknown') return [unknownClaim(status, resource)];
  if (state === 'stopped here') return [{ kind: 'absent', resource, node: status.self }];
  if (state === 'no primary' && !isChangingRole(status, resource)) {
    return [{ kind: 'nowhere', resource: promoted(resource) }];
  }
  if (state !== 'stopped') return [{ kind: 'unsettled', resource }];
  // Copies of a clone continue on a node that is no member.
  return isSingle(status, resource) ? [{ kind: 'nowhere', resource }] : [];
}

/** `unknown` also says that it does not run on the asked node, unless the row of that node says that it has not probed it. */
function unknownClaim(status: StatusReport, resource: string): Claim {
  return { kind: isUnprobedHere(status, resource) ? 'unsettled' : 'unknown', resource };
}

function isUnprobedHere(status: StatusReport, resource: string): boolean {
  if (
    viewOf(status)
      .of(resource)
      .every(({ state }) => state !== 'unknown')
  )
    return false;
  // A node that has applied its own removal has no row. Its first line says that it does not know what runs.
  if (status.removedBy !== undefined) return true;
  return nodeViews(status).some(({ self, unprobed }) => self && unprobed?.includes(resource));
}

/** A copy that is being demoted, or has failed, does not count as a primary although it may have that role. */
function isChangingRole(status: StatusReport, resource: string): boolean {
  const { orders, instances } = seenStatus(status).facts;
  const failed = instances.filter((item) => item.role === 'promoted' && !works(item));
  return [...orders, ...failed].some(({ instance }) => primitiveOf(instance) === resource);
}

function problemStatements(status: StatusReport): readonly Statement[] {
  const all = allPrimitives(status);
  const exclusive = all.filter((name) => isSingle(status, name));
  return problemsOf(status).flatMap(({ text, about = '', code }) => {
    const claims: Claim[] = [];
    const [, alone] = /continues alone and runs ([^.]+)/.exec(text) ?? [];
    if (alone !== undefined) claims.push(...each('runs', namesIn(alone, all), status.self));
    const [, stopped] = /^\S+ has stopped ([^:]+)/.exec(text) ?? [];
    if (stopped !== undefined) claims.push(...each('absent', namesIn(stopped, all), about));
    const ended =
      /(?:stopped the resources that run on only one node|; its resources have stopped)([^:]*)/.exec(
        text,
      );
    // A long list of exceptions is shortened, and then says nothing about a single resource.
    if (ended !== null && !/\d others/.test(ended[1] ?? '')) {
      const left = namesIn(ended[1] ?? '', all);
      const others = exclusive.filter((name) => !left.includes(name));
      claims.push(...each('absent', others, about));
    }
    const isDoubted = / (alone|is not started on another node)$|cannot report whether/.test(text);
    if (code === 'resource-not-running' && exclusive.includes(about) && !isDoubted) {
      claims.push({ kind: 'nowhere', resource: about });
    }
    return claims.map((claim) => ({ said: `status: "${text}"`, claim }));
  });
}

/** OK means that each resource runs which should, unless it is being moved at this moment. */
function checkStatements(
  status: StatusReport,
  changing: ReadonlySet<string>,
): readonly Statement[] {
  const { state, summary, figures } = checkedCluster(status);
  const count = figures.find(({ label }) => label === 'nodes')?.value ?? 0;
  const claims: Claim[] = [{ kind: 'nodes-up', count }];
  if (state === 'OK') {
    const planned = new Set<string>(status.actions.map(({ instance }) => primitiveOf(instance)));
    for (const { name, kind, stoppedByWish } of resourceViews(status)) {
      const isDue = kind === 'primitive' && !stoppedByWish && !changing.has(name);
      if (isDue && !planned.has(name)) claims.push({ kind: 'somewhere', resource: name });
    }
  }
  return claims.map((claim) => ({ said: `check: "${state} - ${summary}"`, claim }));
}

function metricStatements(
  status: StatusReport,
  changing: ReadonlySet<string>,
): readonly Statement[] {
  const samples = metricsText(status).matchAll(
    /^holdfast_(resource_\w+|node_online)\{(.*)\} (\d)$/gm,
  );
  return [...samples].flatMap(([line, name, labels = '', value]) => {
    const label = (key: string): string =>
      new RegExp(`\\b${key}="([^"]*)"`).exec(labels)?.[1] ?? '';
    const resource = label('resource');
    const node = label('node');
    const claims: Claim[] = [];
    if (name === 'node_online') claims.push({ kind: value === '1' ? 'up' : 'away', node });
    if (name === 'resource_state') claims.push(...stateClaims(status, resource, label('state')));
    if (!changing.has(resource)) {
      if (name === 'resource_place') claims.push({ kind: 'runs', resource, node });
      if (name === 'resource_place' && label('role') === 'promoted') {
        claims.push({ kind: 'runs', resource: promoted(resource), node });
      }
      if (name === 'resource_running' && value === '1')
        claims.push({ kind: 'somewhere', resource });
      if (name === 'resource_running' && value === '0' && !isUnprobedHere(status, resource)) {
        claims.push({ kind: 'absent', resource, node: status.self });
      }
    }
    return claims.map((claim) => ({ said: `metrics: ${line}`, claim }));
  });
}

export function each(kind: 'runs' | 'absent', resources: readonly string[], node: string): Claim[] {
  return resources.map((resource) => ({ kind, resource, node }));
}

function namesIn(text: string, names: readonly string[]): readonly string[] {
  const words = text.split(/[\s,]+/);
  return names.filter((name) => words.includes(name));
}

function nodesOf({ facts }: StatusReport): readonly string[] {
  return facts.members.map(({ node }) => node);
}

function allPrimitives({ resources }: StatusReport): readonly string[] {
  return resources.flatMap(primitivesOf).map(({ id }) => id);
}

export function primitivesIn(status: StatusReport, name: string): readonly string[] {
  const [id = ''] = name.split(':');
  const resource = resourceById(status, id as ResourceId);
  return resource === undefined ? [] : primitivesOf(resource).map((primitive) => primitive.id);
}

function isSingle(status: StatusReport, name: string): boolean {
  if (warmGroupOf(status, name as ResourceId) !== undefined) return false;
  return chainTo(status.resources, name as ResourceId).every(({ kind }) => kind !== 'clone');
}

export function textsOf(row: Row): readonly string[] {
  return row.map((cell) => (typeof cell === 'string' ? cell : cell.text).trim());
}
