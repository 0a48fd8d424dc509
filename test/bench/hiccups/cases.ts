import { LabUsageError } from '../../lab/lab-error.ts';
import { catalogue, type Hiccup } from './catalogue.ts';
import type { Service } from './services.ts';
import { type SetUp, setUps } from './set-ups.ts';

/** Unless a takeover is due, a service may be silent for this much longer than its twin. */
export const WORSE_MAX_MS = 5000;
const HANG_MAX_MS = 1600;

/** The seconds for which the owner of a costly service, or its server, may be away without a restart. */
const patience = { owner: 4, server: 8 } as const;

/** One event in one set-up. */
export interface Case {
  readonly name: string;
  readonly hiccup: Hiccup;
  readonly seconds: number;
  /** `continues`: in the same process and with its connections. `recovers`: in any way, and not much later than its twin. */
  readonly expected: 'continues' | 'recovers' | 'takeover';
}

/** @param name `EVENT` or `EVENT:SECONDS`. Throws LabUsageError for any other text */
export function caseOf(setUp: SetUp, name: string): Case {
  const [, event = '', length = '0'] = /^([a-z-]+)(?::(\d+(?:\.\d+)?))?$/.exec(name) ?? [];
  const hiccup = catalogue[event];
  if (hiccup === undefined)
    throw new LabUsageError(`--event ${name}: write EVENT or EVENT:SECONDS`);
  const seconds = Number(length);
  return { name, hiccup, seconds, expected: expectation(setUp, hiccup, seconds) };
}

function expectation(
  { restart, isPinned }: SetUp,
  { hits }: Hiccup,
  seconds: number,
): Case['expected'] {
  if (hits === undefined) return 'recovers';
  if (hits === 'power' || hits === 'server for good') return 'takeover';
  if (restart === 'warm') return 'recovers';
  if (hits === 'network' || (restart === 'costly' && seconds <= patience[hits])) return 'continues';
  return hits === 'owner' && !isPinned ? 'takeover' : 'recovers';
}

/** The time without an answer that a takeover should not exceed, in ms, if it has such a target. */
export function takeoverTarget({ hiccup }: Case, service: Service): number | undefined {
  if (hiccup.hits === 'power') return service.powerOffMaxMs;
  return hiccup.hits === 'server for good' ? HANG_MAX_MS : undefined;
}

export interface Choice {
  readonly name: string;
  readonly setUp: SetUp;
  readonly cases: readonly Case[];
}

/** An empty list means all, and an event without seconds each length in the catalogue. Throws LabUsageError for unknown names. */
export function choose(names: readonly string[], events: readonly string[]): readonly Choice[] {
  const eventOf = (text: string): string => text.replace(/:.*/, '');
  const listOf = (setUp: SetUp): readonly string[] => setUp.events.split(/\s+/);
  refuseUnknown('--set-up', names, Object.keys(setUps));
  const chosen = Object.entries<SetUp>(setUps).filter(
    ([name]) => names.length === 0 || names.includes(name),
  );
  refuseUnknown(
    '--event',
    events.map(eventOf),
    chosen.flatMap(([, setUp]) => listOf(setUp).map(eventOf)),
  );
  return chosen.flatMap(([name, setUp]) => {
    const asked = events.flatMap((text) => {
      const listed = listOf(setUp).filter((it) => eventOf(it) === eventOf(text));
      return listed.length > 0 && text.includes(':') ? [text] : listed;
    });
    const cases = (events.length === 0 ? listOf(setUp) : asked).map((it) => caseOf(setUp, it));
    return cases.length === 0 ? [] : [{ name, setUp, cases }];
  });
}

function refuseUnknown(flag: string, asked: readonly string[], known: readonly string[]): void {
  const unknown = asked.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  throw new LabUsageError(`${flag} ${unknown}: choose from ${[...new Set(known)].join(', ')}`);
}
