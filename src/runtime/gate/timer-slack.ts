import type { GateNumber } from '../../model/lease/gate-number.ts';
import { allProcesses, hasEnded, processStat, readText } from './proc.ts';

/** The slack of the first process of a host, and so of nearly all (prctl(2), PR_SET_TIMERSLACK). */
const usualNs = 50_000;
const marks = 10_000;

/**
 * The timer slack of systemd units in a gate. systemd runs them, so they descend from no operation; and a unit whose program
 * calls `su` (many old init scripts do) has its service in a session of logind, outside its own control group. Every
 * descendant inherits the timer slack, also through `su -`. A few nanoseconds more than usual harm nothing.
 */
export function timerSlackNs(gate: GateNumber): number {
  const number = 2 * Math.abs(gate) + (gate < 0 ? 1 : 0);
  return usualNs + 1 + (number % marks);
}

/** Living processes that carry the mark of a gate, in scopes: those in units are found by their control group. */
export function markedBySlack(gate: GateNumber): readonly number[] {
  const mark = `${timerSlackNs(gate)}\n`;
  return allProcesses().filter((pid) => {
    if (readText(`/proc/${pid}/timerslack_ns`) !== mark) return false;
    const stat = processStat(pid);
    const isInScope = /^0::.*\.scope(?:\/|$)/m.test(readText(`/proc/${pid}/cgroup`) ?? '');
    return isInScope && stat !== undefined && !hasEnded(stat);
  });
}
