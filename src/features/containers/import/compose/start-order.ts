import type { Place } from '../../../../import/notes.ts';
import type { Value } from './value.ts';

export interface Dependency {
  readonly service: string;
  /** `service_started`, `service_healthy` or `service_completed_successfully`. */
  readonly condition: string;
  readonly isRequired: boolean;
}

const conditions: readonly string[] = [
  'service_started',
  'service_healthy',
  'service_completed_successfully',
];

/** Reads `depends_on` and `links`. */
export function dependenciesOf(service: Value, place: Place): readonly Dependency[] {
  const plain = (name: string): Dependency => ({
    service: name,
    condition: 'service_started',
    isRequired: true,
  });
  const links =
    service
      .take('links')
      ?.texts()
      .map((link) => plain(link.replace(/:.*/, ''))) ?? [];
  const written = service.take('depends_on');
  if (written?.kind !== 'map') return [...(written?.texts().map(plain) ?? []), ...links];
  const long = written.entries().map((item) => {
    const condition = item.take('condition')?.text() ?? 'service_started';
    if (!conditions.includes(condition))
      throw item.mistake(
        `has the condition '${condition}'`,
        `conditions: ${conditions.join(', ')}`,
      );
    const isRequired = item.take('required')?.flag() ?? true;
    // A group always restarts its later members.
    item.take('restart');
    item.noteRest(place);
    return { service: item.key, condition, isRequired };
  });
  return [...long, ...links];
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
