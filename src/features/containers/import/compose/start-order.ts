import type { Names } from '../../../../import/names.ts';
import type { Place } from '../../../../import/notes.ts';
import { madeId } from '../../../../model/config-file/rules/rule-parts.ts';
import type { Value } from './value.ts';

const conditions = [
  'service_started',
  'service_healthy',
  'service_completed_successfully',
] as const;

export type Condition = (typeof conditions)[number];

export interface Dependency {
  readonly service: string;
  readonly condition: Condition;
  readonly isRequired: boolean;
  /** A restart of that service also restarts the one that depends on it. */
  readonly restarts: boolean;
}

/** Reads `depends_on`, and what `links` and `volumes_from` imply. Each service occurs once. */
export function dependenciesOf(service: Value, place: Place): readonly Dependency[] {
  const plain = (name: string): Dependency => ({
    service: name.replace(/:.*/, ''),
    condition: 'service_started',
    isRequired: true,
    restarts: false,
  });
  const links = service.take('links')?.texts() ?? [];
  const mounted = service.peek('volumes_from')?.texts() ?? [];
  const written = service.take('depends_on');
  const all = [
    ...mounted.filter((name) => !name.startsWith('container:')).map(plain),
    ...links.map((link) => ({ ...plain(link), restarts: true })),
    ...(written?.kind === 'map'
      ? written.entries().map((item) => longDependency(item, place))
      : (written?.texts().map(plain) ?? [])),
  ];
  return [...new Map(all.map((it) => [it.service, it])).values()];
}

function longDependency(item: Value, place: Place): Dependency {
  const word = item.take('condition')?.text() ?? 'service_started';
  const condition = conditions.find((it) => it === word);
  if (condition === undefined) {
    throw item.mistake(`has the condition '${word}'`, `conditions: ${conditions.join(', ')}`);
  }
  const isRequired = item.take('required')?.flag() ?? true;
  const restarts = item.take('restart')?.flag() ?? false;
  item.noteRest(place);
  return { service: item.key, condition, isRequired, restarts };
}

/** A dependency as an entry of `rules:`. `ids` gives each rule its own name, also where long names are cut. */
export function orderRule(
  first: string,
  then: string,
  { isRequired, restarts }: Dependency,
  ids: Names,
): unknown {
  const id = ids.another(madeId(['order', first, then]));
  const manner = !isRequired ? { optional: true } : restarts ? {} : { restart: false };
  return { order: { first, then, ...manner, id } };
}

/** The services, each after those that it depends on, and otherwise as they are written. */
export function inStartOrder(
  services: readonly Value[],
  dependencies: ReadonlyMap<Value, readonly Dependency[]>,
): readonly Value[] {
  const ordered = new Set<Value>();
  const visit = (service: Value, way: readonly string[]): void => {
    if (ordered.has(service)) return;
    const next = [...way, service.key];
    if (way.includes(service.key)) throw service.mistake(`depends on itself: ${next.join(', ')}`);
    for (const { service: name, isRequired } of dependencies.get(service) ?? []) {
      const other = services.find(({ key }) => key === name);
      if (other !== undefined) visit(other, next);
      else if (isRequired) throw service.mistake(`depends on ${name}, which is not a service`);
    }
    ordered.add(service);
  };
  for (const service of services) visit(service, []);
  return [...ordered];
}
