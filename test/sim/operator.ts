import { problemsOf } from '../../src/api/problems.ts';
import type { ProblemCode } from '../../src/api/status-problem.ts';
import { nodeId, resourceId } from '../../src/model/ids.ts';
import type { Simulation } from './simulation.ts';

/** Runs the commands that `status` on the leader advises for the problems with this code. */
export function followAdvice(simulation: Simulation, code: ProblemCode): void {
  follow(simulation, (it) => it.code === code);
}

/** Clears the failures of each resource for which `status` advises that. */
export function cleanUpAsAdvised(simulation: Simulation): void {
  follow(simulation, ({ next = '' }) => /^holdfast resource cleanup \w/.test(next));
}

/** After a boot, one of two nodes needs a word of the other one, which a damaged log cannot give (docs/dev/model/repair.md). */
export function overrideDamagedPeer(simulation: Simulation): void {
  const damaged = simulation.hosts.find(({ disk }) => disk.image.condition === 'damaged');
  const other = simulation.hosts.find((it) => it !== damaged);
  if (simulation.protection !== 'pair' || damaged === undefined || other === undefined) return;
  const answer = other.agent?.peek({ kind: 'status' });
  const command = `holdfast quorum override ${damaged.id}`;
  const problems = answer?.kind === 'status' ? problemsOf(answer.status) : [];
  if (!problems.some(({ next }) => next?.endsWith(command))) return;
  simulation.tell(`operator: switch off ${damaged.id}; ${command}`);
  damaged.powerOff();
  simulation.request(other.index, { kind: 'override', peer: damaged.id, by: 'operator' }, () => {});
}

function follow(
  simulation: Simulation,
  isMeant: (problem: ReturnType<typeof problemsOf>[number]) => boolean,
): void {
  for (const { agent, index } of simulation.members) {
    const answer = agent?.peek({ kind: 'status' });
    if (answer?.kind !== 'status' || answer.status.raft.role !== 'leader') continue;
    const problems = problemsOf(answer.status).filter(isMeant);
    for (const command of new Set(problems.map(({ next = '' }) => next))) {
      simulation.tell(`operator: ${command}`);
      run(simulation, index, command);
    }
  }
}

function run(simulation: Simulation, host: number, command: string): void {
  const [, place, unit] = /^on (\S+): systemctl start (\S+)\.service$/.exec(command) ?? [];
  if (place !== undefined) {
    const owner = simulation.names.indexOf(nodeId(place));
    for (const { instance, controlGroup } of simulation.world.kernel(owner).things.values())
      if (controlGroup === `unit:${unit}`) simulation.world.systemctl(owner, 'start', instance);
    return;
  }
  const [all, name, on] =
    /^holdfast resource cleanup(?: (\w\S*))?(?: --node[ =](\S+))?$/.exec(command) ?? [];
  if (all === undefined) throw new Error(`the operator does not know "${command}"`);
  const resource = name ? resourceId(name) : undefined;
  const node = on ? nodeId(on) : undefined;
  simulation.request(host, { kind: 'cleanup', resource, node, by: 'operator' }, () => {});
}
