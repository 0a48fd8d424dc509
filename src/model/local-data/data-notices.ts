/** What users must know before a node fails: data that keeps a resource from a failover, or that a failover leaves behind. */

import type { ResourceId } from '../ids.ts';
import { DATA_LEVEL } from '../levels.ts';
import type { Remedy } from '../quorum/survival.ts';
import { dataNamesText, listText } from '../reason-text.ts';
import { commandsText, dataAdvice, settingsText, type UndecidedData } from './data-advice.ts';
import type { DataConfig, DataFacts } from './data-facts.ts';
import { type DataTie, dataTies } from './data-ties.ts';
import { type DataUser, dataUsers } from './data-users.ts';
import { isWithinAny } from './directories.ts';
import { replicableOf, writtenReplicate } from './replicable.ts';

export interface DataNotice extends UndecidedData {
  readonly unit: ResourceId;
  /** The resources that write. */
  readonly writers: readonly ResourceId[];
  readonly text: string;
  readonly remedies: readonly Remedy[];
}

/** One notice for each group, clone or single resource about whose data the user has not decided. */
export function dataNotices(config: DataConfig, facts: DataFacts): readonly DataNotice[] {
  const all = [...dataUsers(config, facts).values()];
  const users = all.filter(isUndecided);
  const ties = users.length === 0 ? [] : dataTies(config, facts);
  const staying = new Set(all.filter(({ tied }) => tied.length > 0).map(({ unit }) => unit));
  const groups = Map.groupBy(users, ({ unit, said }) => `${unit} ${said}`);
  return [...groups.values()].flatMap((own): readonly DataNotice[] => {
    const [first] = own;
    if (first === undefined) return [];
    const isTied = own.some(({ tied }) => tied.length > 0);
    // A group that stays with the data of one member leaves nothing behind.
    if (!isTied && staying.has(first.unit)) return [];
    const names = [...new Set(own.flatMap(namesOf))];
    const replicable = replicableOf(config, facts, first, names);
    // The volume reports how far it is.
    if (replicable === 'coming') return [];
    const data: UndecidedData = {
      unit: first.unit,
      kind: isTied ? 'stays' : 'moves',
      names,
      replicable,
    };
    const notice = { ...data, unit: first.unit, writers: own.map(({ id }) => id) };
    const writing = writingText(config, own);
    const text = isTied ? stayingText(data, own, ties, writing) : movingText(data, own, writing);
    if (first.said !== undefined) {
      const anonymous = `${text}. An anonymous volume is never shared: mount a shared directory in its place`;
      return [{ ...notice, text: anonymous, remedies: [disposing(first.id)] }];
    }
    const remedies = dataAdvice(data).map(({ text, command }) => ({ text, command }));
    return [
      { ...notice, text, remedies: (facts.level ?? 1) < DATA_LEVEL ? [finishing] : remedies },
    ];
  });
}

/** A copy on every node never moves. */
function isUndecided({ said, isMovable, written, tied, copies }: DataUser): boolean {
  return said !== 'local' && Number.isFinite(copies) && (isMovable ? written : tied).length > 0;
}

function namesOf({ isMovable, written, tied }: DataUser): readonly string[] {
  return written.filter((name) => isMovable || tied.includes(name));
}

function movingText({ unit }: UndecidedData, own: readonly DataUser[], writing: string): string {
  const before = own.some(({ isFromBefore }) => isFromBefore) ? ', as before the upgrade' : '';
  return `${unit} starts without its data after a failover or a move${before}: ${writing}`;
}

function stayingText(
  { unit }: UndecidedData,
  own: readonly DataUser[],
  ties: readonly DataTie[],
  writing: string,
): string {
  const places = ties.filter(({ user }) => own.includes(user)).flatMap((tie) => tie.places);
  const nodes = [...new Set(places.map(({ node }) => node))];
  const where = nodes.length === 0 ? 'the node of its first start' : listText(nodes);
  return `${unit} has no failover: ${writing}, which only ${where} ${nodes.length > 1 ? 'have' : 'has'}`;
}

/** Leaves out the directories that are on their way into a volume. */
function writingText(config: DataConfig, all: readonly DataUser[]): string {
  const openOf = (user: DataUser): readonly string[] =>
    namesOf(user).filter((it) => !isWithinAny(it, writtenReplicate(config, user.id)?.paths ?? []));
  const own = all.filter((it) => namesOf(it).length === 0 || openOf(it).length > 0);
  const names = own.flatMap(openOf);
  const target = names.length === 0 ? 'a database' : dataNamesText(names);
  return `${listText(own.map(({ id }) => id))} ${own.length === 1 ? 'writes' : 'write'} to ${target}`;
}

const finishing: Remedy = {
  text: 'to prevent that, first finish the upgrade',
  command: 'holdfast cluster upgrade --finish',
};

function disposing(resource: ResourceId): Remedy {
  const command = `holdfast resource set ${resource} data=disposable`;
  return { text: 'if it may start empty', command };
}

/** The notice with its commands in one line. */
export function noticeLine({ text, remedies }: DataNotice): string {
  return `${text}; ${commandsText(remedies)}`;
}

/** The remedies in one line for the author of a file. */
export function noticeHint(notice: DataNotice): string {
  return notice.remedies.length === 1 ? commandsText(notice.remedies) : settingsText(notice);
}
