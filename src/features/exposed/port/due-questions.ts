import { checkCosts, IdleBudget } from '../../health/model/idle-budget.ts';
import { takesConnections } from '../host/knock.ts';
import type { ExposedPort } from '../model.ts';
import type { Service } from '../node/services.ts';
import type { FarPort } from './far-port.ts';

export interface Question {
  readonly service: Service;
  readonly port: ExposedPort;
  readonly far: FarPort;
}

/**
 * The ports of other nodes to ask now. Idle visits have a budget. The cost of knocks is the start of nft, so they are gathered
 * instead: one that is due takes along all idle ones that have waited for half of their pause.
 */
export function dueQuestions(all: readonly Question[], nowMs: number): readonly Question[] {
  const budget = new IdleBudget<FarPort>('ports');
  const early: Question[] = [];
  for (const question of all) {
    const { far, port, service } = question;
    const everyMs = far.pauseMs(port, service);
    if (everyMs === undefined || !far.isIdle(port, service)) continue;
    if (!isKnock(question)) budget.add(far, { everyMs, cost: checkCosts.plain });
    else if (nowMs - far.askedMs >= everyMs / 2) early.push(question);
  }
  const due = all.filter(
    ({ far, port, service }) =>
      far.isDue(port, service, nowMs) && budget.allows(far, far.askedMs, nowMs),
  );
  return due.some(isKnock) ? [...new Set([...due, ...early])] : due;
}

export function isKnock({ port, service }: Question): boolean {
  return !takesConnections(port, service.server);
}
