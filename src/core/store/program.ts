import type { Command } from '../../model/command.ts';
import { applied, type Outcome, refused, unchanged } from '../../model/outcome.ts';
import { record } from './event-log.ts';
import { noteHostDataUpgrade, tieAllData } from './host-data.ts';
import { noteDataUpgrade } from './local-data.ts';
import { keepsRuns, noteAll } from './runs/run-notes.ts';
import { followPresence } from './runs/run-proofs.ts';
import { entryOf } from './section-entry.ts';
import type { State } from './state.ts';

type Of<K extends Command['kind']> = Extract<Command, { kind: K }>;

/** A member runs another version of the program than when it joined, or its disk fails or works again. */
export function program(state: State, command: Of<'program'>): Outcome {
  const { node, version, level, diskTrouble, atMs } = command;
  const member = state.members.get(node);
  if (member === undefined) return refused('not-found', `there is no node ${node}`);
  const isSameProgram = member.version === version && member.level === level;
  if (isSameProgram && member.diskTrouble === diskTrouble) return unchanged;
  state.members.set(node, { ...member, version, level, diskTrouble });
  if (isSameProgram) return applied;
  record(state, atMs, { kind: 'program-changed', node, version, level });
  return applied;
}

/** From here on the log may contain commands that programs of a lower level do not know. */
export function raiseLevel(state: State, command: Of<'raise-level'>): Outcome {
  const { level, by, atMs } = command;
  if (level <= state.level) return unchanged;
  const behind = [...state.members.values()].filter((member) => (member.level ?? 1) < level);
  if (behind.length > 0) {
    const names = behind.map(({ node, version }) => `${node} (${version || 'never joined'})`);
    return refused('unsafe', `not all nodes know feature level ${level}: ${names.join(', ')}`);
  }
  const from = state.level;
  state.level = level;
  noteDataUpgrade(state, from);
  noteHostDataUpgrade(state, from);
  tieAllData(state, from);
  if (keepsRuns(state) && !keepsRuns({ level: from })) {
    noteAll(state);
    for (const { node } of state.members.list) followPresence(state, node);
  }
  state.sections.raised(from, entryOf(state));
  record(state, atMs, { kind: 'level-raised', level, from, by });
  return applied;
}
