/** Problems that an administrator should fix before the cluster runs a unit. */

import { nearestWord } from '../../base/nearest-word.ts';
import { missingAgentText } from '../../model/agents/missing-agent.ts';
import type { UnitRefusal } from '../../model/agents/refused-units.ts';
import { BY_HAND_LEVEL } from '../../model/levels.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { handedWork } from '../hazards/handed-work.ts';
import { type AgentPlaces, findUnits } from '../resources/find-agents.ts';
import { ocf } from '../resources/result.ts';
import { typeOf, type Unit } from './unit.ts';
import type { Family } from './unit-family.ts';

/** `held`: the operation is done, and has found the unit stopped by hand. */
export type Answer = readonly [
  exitCode: number,
  reason: string,
  status?: OperationResult['status'] | 'held' | 'released',
];

/** The cluster never starts a refused unit, so it has nothing to find or to stop. */
export function answerOfRefused({ action }: Operation, { message }: UnitRefusal): Answer {
  if (action === 'monitor') return [ocf.notRunning, message];
  return [['stop', 'kill', 'release'].includes(action) ? ocf.ok : ocf.notConfigured, message];
}

export function whyUnusable({ name, main }: Family, places: AgentPlaces): Answer | undefined {
  if (main.loadState === 'not-found') {
    const near = nearestWord(name.replace(/\.service$/, ''), findUnits(places));
    return [ocf.notInstalled, missingAgentText('unit', name, near), 'not-installed'];
  }
  if (main.loadState === 'loaded') return undefined;
  return [ocf.notConfigured, `${name} cannot be started: its load state is ${main.loadState}`];
}

export async function doubtAbout(
  { name, main }: Family,
  related: (name: string) => Promise<Unit>,
  level: number = BY_HAND_LEVEL,
): Promise<string | undefined> {
  const isHanded = main.execStart.some((argv) => handedWork({ argv, directory: '/' }));
  if (main.remains && main.type === 'oneshot' && main.parts.length === 0 && !isHanded) {
    const text = `${name} counts as active without a process (RemainAfterExit=yes)`;
    return `${text}: unless its command leaves a server running, the end of the lease cannot stop it`;
  }
  if (main.fileState === 'enabled' && level < BY_HAND_LEVEL)
    return `${name} is enabled: below feature level ${BY_HAND_LEVEL} it starts at boot even if another node runs it; run: systemctl disable ${name}`;
  for (const timer of main.triggeredBy.filter((id) => typeOf(id) === 'timer')) {
    const { fileState, activeState } = await related(timer);
    if (fileState !== 'enabled' && activeState !== 'active') continue;
    return `${timer} starts ${name} as well, on each node where it is enabled; run there: systemctl disable --now ${timer}`;
  }
  return undefined;
}
