import { CLOSED_SERVICES_LEVEL, DETAILS_LEVEL } from '../../../model/levels.ts';
import type { SectionEntry } from '../../../sections/section.ts';
import { isSameName } from '../model/catalog.ts';
import type { ServiceConfig } from '../model.ts';
import { addItem, type ServicesState } from './services-state.ts';

type Entry = Pick<SectionEntry, 'config' | 'level'>;

/** Whether the configuration itself keeps programs out of a service. */
export function isShut({ of, open }: ServiceConfig): boolean {
  return of !== undefined || open === false;
}

/** Whether a service is open only because programs joined it before that needed `open: true`, or before it was declared. */
export function isKeptOpen(state: ServicesState, service: ServiceConfig): boolean {
  if (isShut(service) || service.open === true) return false;
  const { name } = service;
  const isJoined = ({ service: joined }: { readonly service: string }): boolean => joined === name;
  return (
    state.joined.has(name) || state.registrations.values().some((it) => isJoined(it.registration))
  );
}

/** Why programs cannot register instances with this name; undefined: they can. */
export function closedText(
  state: ServicesState,
  name: string,
  { config, level }: Entry,
): string | undefined {
  const service = config?.services?.find((item) =>
    level < DETAILS_LEVEL ? item.name === name : isSameName(item.name, name),
  );
  if (level < CLOSED_SERVICES_LEVEL || service === undefined || service.open === true)
    return undefined;
  if (isKeptOpen(state, service)) return undefined;
  return `the service ${name} is declared in the configuration, so programs cannot register instances of it: use another name, or give it \`open: true\` there`;
}

/** Call it before a registration of a service may end: the service stays open while its programs restart. */
export function noteJoined(state: ServicesState, name: string, { config, level }: Entry): void {
  const service = config?.services?.find((item) => item.name === name);
  if (level < CLOSED_SERVICES_LEVEL || service === undefined || !isKeptOpen(state, service)) return;
  addItem(state, { kind: 'joined', service: name });
}

/** A service that is gone, or says now whether it is open, needs no exception any more. */
export function forgetJoined(state: ServicesState, { config }: Entry): void {
  for (const name of state.joined.keys()) {
    const service = config?.services?.find((item) => item.name === name);
    if (service === undefined || !isKeptOpen(state, service)) state.joined.delete(name);
  }
}
