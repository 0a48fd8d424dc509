/** What users must know before a node fails: data that keeps a resource from a failover, or that a failover leaves behind. */

import type { ResourceId } from '../ids.ts';
import { DATA_LEVEL } from '../levels.ts';
import type { Remedy } from '../quorum/survival.ts';
import { dataNamesText, listText } from '../reason-text.ts';
import { dataTies } from './data-ties.ts';
import { type DataConfig, type DataFacts, type DataUser, dataUsers } from './data-users.ts';

export interface DataNotice {
  /** `stays`: it has no failover. `moves`: it begins empty on another node. */
  readonly kind: 'stays' | 'moves';
  readonly unit: ResourceId;
  /** The resources that write. */
  readonly writers: readonly ResourceId[];
  readonly text: string;
  readonly remedies: readonly Remedy[];
}

/** One notice for each group, clone or single resource about whose data the user has not decided. */
export function dataNotices(config: DataConfig, facts: DataFacts): readonly DataNotice[] {
  const users = [...dataUsers(config, facts).values()].filter(isUndecided);
  const ties = users.length === 0 ? [] : dataTies(config, facts);
  const groups = Map.groupBy(users, ({ unit, isMovable, said }) => `${unit} ${isMovable} ${said}`);
  return [...groups.values()].flatMap((own): readonly DataNotice[] => {
    const [first] = own;
    if (first === undefined) return [];
    const { unit, isMovable, said } = first;
    const writers = own.map(({ id }) => id);
    const names = dataNamesText(own.flatMap((user) => (isMovable ? user.written : user.tied)));
    const fact = `${listText(writers)} ${own.length === 1 ? 'writes' : 'write'} to ${names}`;
    if (isMovable) {
      const text = `${unit} starts without its data after a failover or a move, as before the upgrade: ${fact}`;
      const remedies =
        (facts.level ?? 1) < DATA_LEVEL
          ? [finishing]
          : choices(unit, 'to keep it on the node of its data');
      return [{ kind: 'moves', unit, writers, text, remedies }];
    }
    const places = ties.filter(({ user }) => own.includes(user)).flatMap((tie) => tie.places);
    const nodes = [...new Set(places.map(({ node }) => node))];
    const where = nodes.length === 0 ? 'the node of its first start' : listText(nodes);
    const text = `${unit} has no failover: ${fact}, which only ${where} ${nodes.length > 1 ? 'have' : 'has'}`;
    if (said === undefined) {
      return [{ kind: 'stays', unit, writers, text, remedies: choices(unit, 'to accept that') }];
    }
    const anonymous = `${text}. An anonymous volume is never shared: mount a shared directory in its place`;
    return [{ kind: 'stays', unit, writers, text: anonymous, remedies: [disposing(first.id)] }];
  });
}

/** A copy on every node never moves. */
function isUndecided({ said, isMovable, written, tied, copies }: DataUser): boolean {
  return said !== 'local' && Number.isFinite(copies) && (isMovable ? written : tied).length > 0;
}

const finishing: Remedy = {
  text: 'to prevent that, first finish the upgrade',
  command: 'holdfast cluster upgrade --finish',
};

function choices(unit: ResourceId, staying: string): readonly Remedy[] {
  return [
    { text: staying, command: `holdfast resource set ${unit} data=local` },
    {
      text: 'if it is on shared or replicated storage',
      command: `holdfast resource set ${unit} data=shared`,
    },
    disposing(unit),
  ];
}

function disposing(resource: ResourceId): Remedy {
  const command = `holdfast resource set ${resource} data=disposable`;
  return { text: 'if it may start empty', command };
}

/** The notice in one line for the author of a file. */
export function noticeHint({ kind, remedies }: DataNotice): string {
  if (remedies.length === 1) return remedies.map((it) => `${it.text}: ${it.command}`).join();
  return choicesText(kind === 'stays' ? 'to accept that' : 'to keep it on its node');
}

/** `local`: the purpose of `data: local`. */
export function choicesText(local: string): string {
  return `write \`data: local\` ${local}, \`data: shared\` if it is on shared or replicated storage, or \`data: disposable\` if it may start empty`;
}
