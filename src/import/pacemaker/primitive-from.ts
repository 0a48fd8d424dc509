import { unusable } from '../../model/agents/unusable-agents.ts';
import type {
  DefaultsConfig,
  GuestConfig,
  PrimitiveConfig,
  TemplateConfig,
  VariantConfig,
} from '../../model/config.ts';
import { operationTimes } from '../../model/config-file/read-primitives.ts';
import { nodeId, resourceId } from '../../model/ids.ts';
import { speaksOfTime } from '../../model/rules/condition.ts';
import type { Place } from '../notes.ts';
import { agentFrom, parametersFrom } from './agent-from.ts';
import type { Element } from './element.ts';
import {
  conditionalMetaFrom,
  guestNames,
  metaFrom,
  noteForeign,
  readMetas,
  truth,
} from './meta-from.ts';
import { amountsFrom } from './nodes-from.ts';
import { operationsFrom, timeoutFrom } from './operations-from.ts';
import { type PairSets, readPairSets, readPairsNow, type Texts } from './pairs.ts';
import type { Source } from './source.ts';
import { withTemplate } from './templates.ts';

export interface ResourcesFrom extends Source {
  readonly defaults: DefaultsConfig;
  /** Settings of clones that are not set at a clone itself. */
  readonly cloneDefaults: Texts;
  /** False: it is for a simulation of the original, which keeps every resource. */
  readonly isForCluster: boolean;
}

/** A resource of its own, or part of something whose parameters it has as well, innermost first. */
export function primitiveFrom(
  element: Element,
  from: ResourcesFrom,
  inherited: readonly PairSets[],
): PrimitiveConfig | undefined {
  const { index, names, notes } = from;
  const { id: written = '', template } = element.attributes;
  const whole = withTemplate(element, index);
  if (whole === undefined) {
    notes.at(element).leftOut(`resource ${written}: there is no template '${template}'`);
    return undefined;
  }
  const id = names.define(written, element, (it) => notes.at(element, 'resources', it));
  const place = notes.at(element, 'resources', id);
  const base = baseFrom(whole, from, place);
  if (base === undefined) {
    notes.at(element).leftOut(`resource ${written}: it has no agent`);
    return undefined;
  }
  const metas = readMetas(whole, from, place);
  noteForeign(metas, place, ['container', ...('remote-node' in metas.always ? guestNames : [])]);
  const own = readPairSets(whole, 'instance_attributes', { index, place });
  const parameters = mergeParameters([own, ...inherited]);
  const textsOf = (pairs: Texts): Texts =>
    from.isWritten ? parametersFrom(base.agent, pairs, parameters, place) : pairs;
  const against = from.isForCluster
    ? unusable({ agent: base.agent, parameters: parameters.always })
    : undefined;
  if (against !== undefined) {
    const text = `resource ${written} cannot work: ${against.why}; instead: ${against.instead}`;
    if (against.isBooth) {
      notes.at(element).decide(text, 'left-out');
      return undefined;
    }
    // It stays, because resources that depend on it must not start without it.
    place.decide(text);
  }
  const variants = [
    ...parameters.sometimes.flatMap(({ when, pairs }) => {
      if (!speaksOfTime(when)) return [{ when, parameters: textsOf(pairs), meta: {} }];
      const names = Object.keys(pairs).join(', ');
      place.leftOut(`${names} for a time: parameters cannot change with the time`);
      return [];
    }),
    ...metaVariants(metas, place),
  ];
  const guest = guestFrom(metas, from, place);
  const inside = metas.always.container;
  return {
    kind: 'primitive',
    id: resourceId(id),
    ...base,
    parameters: textsOf(parameters.always),
    ...(template === undefined ? {} : { template: resourceId(names.of(template)) }),
    ...(variants.length === 0 ? {} : { variants }),
    ...(guest === undefined ? {} : { guest }),
    ...(inside === undefined ? {} : { inside: resourceId(names.of(inside)) }),
  };
}

/** The settings that templates have as well; undefined where no agent is named. */
export function baseFrom(
  whole: Element,
  from: ResourcesFrom,
  place: Place,
): TemplateConfig | undefined {
  const { index, defaults, isWritten } = from;
  const agent = agentFrom(whole, isWritten, place);
  if (agent === undefined) return undefined;
  const uses = amountsFrom(readPairsNow(whole, 'utilization', from, place), place);
  const sets = readPairSets(whole, 'instance_attributes', { index, place });
  const metas = readMetas(whole, from, place);
  return {
    agent,
    parameters: isWritten ? parametersFrom(agent, sets.always, sets, place) : sets.always,
    operations: operationsFrom(whole, agent, index, operationTimes(defaults, agent), place),
    meta: metaFrom(metas.always, place, metas.lines),
    ...(Object.keys(uses).length === 0 ? {} : { uses }),
  };
}

/** Own parameters before those of the group and clone that it is part of. */
function mergeParameters(sets: readonly PairSets[]): PairSets {
  const [own, ...outer] = sets;
  // An outer condition applies only to parameters that have no inner value.
  const inner = own?.always ?? {};
  const open = outer.flatMap((set) =>
    set.sometimes.map(({ when, pairs }) => ({
      when,
      pairs: Object.fromEntries(
        Object.entries(pairs).filter(([name]) => !Object.hasOwn(inner, name)),
      ),
    })),
  );
  return {
    always: Object.assign({}, ...sets.map(({ always }) => always).toReversed()) as Texts,
    sometimes: [...(own?.sometimes ?? []), ...open],
    lines: new Map(sets.toReversed().flatMap(({ lines }) => [...lines])),
  };
}

/** The settings of a clone or bundle, with the defaults of clones. */
export function readCloneMetas(element: Element, from: ResourcesFrom, place: Place): PairSets {
  const metas = readMetas(element, from, place);
  return { ...metas, always: { ...from.cloneDefaults, ...metas.always } };
}

/** Settings that hold under a condition. */
export function metaVariants(metas: PairSets, place: Place): readonly VariantConfig[] {
  return metas.sometimes.map(({ when, pairs }) => ({
    when,
    parameters: {},
    meta: conditionalMetaFrom(pairs, place, metas.lines),
  }));
}

function guestFrom(
  { always: meta, lines }: PairSets,
  { index, nodeNames }: Source,
  place: Place,
): GuestConfig | undefined {
  const name = meta['remote-node'];
  if (name === undefined) return undefined;
  const line = lines.get('remote-node') ?? 0;
  // A guest has its capacity and attributes from an entry among the nodes.
  const isListed = index.get(name)?.attributes.type === 'remote';
  const node = isListed
    ? nodeNames.of(name)
    : nodeNames.define(name, { line }, () => place.line(line));
  const port = Number.parseInt(meta['remote-port'] ?? '', 10) || 0;
  const address = meta['remote-addr'];
  const migrate = truth(meta['remote-allow-migrate']);
  const connectTimeoutMs = timeoutFrom(meta['remote-connect-timeout'], 'the connection', place);
  return {
    node: nodeId(node),
    ...(address === undefined ? {} : { address }),
    ...(port > 0 && port < 65_536 ? { port } : {}),
    ...(connectTimeoutMs === undefined ? {} : { connectTimeoutMs }),
    ...(migrate === undefined ? {} : { migrate }),
  };
}
