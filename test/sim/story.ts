import type { Entry } from '../../src/core/raft/entry.ts';
import type { Command } from '../../src/model/command.ts';
import type { Simulation } from './simulation.ts';

const shownKinds: readonly string[] = [
  'join',
  'leave',
  'lost',
  'down',
  'remove-node',
  'released',
  'armed',
];

/** The short story of a run: faults, commands, the main entries of the log, and what starts and ends on the hosts. */
export class Story {
  readonly lines: string[] = [];
  readonly add = (line: string): void => void this.lines.push(line);
  readonly #simulation: () => Simulation;

  constructor(simulation: () => Simulation) {
    this.#simulation = simulation;
  }

  onCommit(entry: Entry): void {
    const text = entry.kind === 'command' ? textOf(entry.command as Command) : undefined;
    if (text !== undefined) this.#simulation().tell(`log: ${text}`);
  }
}

function textOf(command: Command): string | undefined {
  if (command.kind === 'order') {
    return command.orders.map((it) => `${it.action} ${it.instance} on ${it.node}`).join(', ');
  }
  if (command.kind === 'adopted') return `adopted ${command.instance} on ${command.node}`;
  return shownKinds.includes(command.kind) && 'node' in command
    ? `${command.kind} ${command.node}`
    : undefined;
}
