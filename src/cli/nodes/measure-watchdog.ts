import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../api/requests.ts';
import { viewOf } from '../../api/view/cluster-view.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { watchdogVariable, watchdogWaitMs } from '../../model/fencing/watchdog.ts';
import { TRIAL_LEVEL } from '../../model/levels.ts';
import type { MemberStatus } from '../../model/status.ts';
import { durationText } from '../../model/text/duration.ts';
import { confirm } from '../confirm.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { UserError } from '../user-error.ts';
import { ignorePassing } from '../waiting/wait-until-settled.ts';
import { checkPower } from './power-node.ts';

type Client = Pick<ControlClient, 'status' | 'ask'>;

const LOOK_MS = 250;

export interface MeasureWork {
  readonly node: string;
  readonly yes: boolean;
  readonly waitMs: number;
  readonly report: (line: string) => void;
}

export interface MeasureReport {
  readonly node: string;
  readonly timeoutMs: number;
  /** An upper bound of the time from the last feed to the reset. */
  readonly resetMs: number;
  /** What other nodes wait for the watchdog from now on. */
  readonly waitMs: number;
}

/** Has the watchdog of another node reset it, and waits until the node has joined again with the result. */
export async function measureWatchdog(client: Client, work: MeasureWork): Promise<MeasureReport> {
  const { node, yes, report } = work;
  const status = await client.status();
  const before = checkedMember(status, node);
  const runs = viewOf(status).instances.some((it) => it.node === node && it.state !== 'stopped');
  const effect = runs
    ? `; its resources fail as in a power failure, unless you first run "holdfast node standby ${node}"`
    : '';
  await confirm(`let the watchdog reset ${node}, without a clean shutdown${effect}`, node, yes);
  await client.ask('measure-watchdog', { node });
  report(`${node}: its watchdog is no longer fed; waiting for the reset and the boot`);
  const { watchdogMs: timeoutMs, watchdogResetMs: resetMs } = await untilBack(client, before, work);
  if (timeoutMs === undefined || resetMs === undefined) {
    const text = `${node} is back without a measurement that counts: its journal says why`;
    throw new UserError('unavailable', text, `holdfast logs --node=${node}`);
  }
  const waitMs = watchdogWaitMs(timeoutMs, resetMs);
  const formerMs = watchdogWaitMs(timeoutMs, before.watchdogResetMs);
  const change = waitMs === formerMs ? 'as before' : `instead of ${durationText(formerMs)}`;
  report(
    `${node}: its watchdog of ${durationText(timeoutMs)} resets it within ${durationText(resetMs)}; other nodes wait ${durationText(waitMs)} for it, ${change}`,
  );
  return { node, timeoutMs, resetMs, waitMs };
}

function checkedMember(status: StatusReport, node: string): MemberStatus {
  checkKnown('node', node, nodeNames(status));
  if (node === status.self) {
    const message = `${node} is this node: the command would end with it`;
    throw new UserError('unsafe', message, 'run it on another node');
  }
  checkPower(status, node, 'reboot');
  const member = status.facts.members.find((item) => item.node === node);
  if (member?.watchdogMs === undefined) {
    const hint = `set ${watchdogVariable} there: docs/guides/fencing.md`;
    throw new UserError('not-found', `${node} has no watchdog`, hint);
  }
  if ((status.facts.level ?? 1) < TRIAL_LEVEL) {
    const message = `a measurement needs feature level ${TRIAL_LEVEL}`;
    throw new UserError('bad-request', message, 'holdfast cluster upgrade --finish');
  }
  return member;
}

async function untilBack(
  client: Client,
  { node, incarnation }: MemberStatus,
  { waitMs }: MeasureWork,
): Promise<MemberStatus> {
  const endsAt = performance.now() + waitMs;
  for (; performance.now() < endsAt; await pause(LOOK_MS)) {
    const status = await client.status().catch(ignorePassing);
    const member = status?.facts.members.find((item) => item.node === node);
    if (member?.presence !== 'joined') continue;
    // Also of a new incarnation: a node that has lost its lease joins again without a reset.
    const response = await client.ask('watchdog-trial', { node }).catch(ignorePassing);
    const state = response?.answer.kind === 'watchdog-trial' ? response.answer.state : undefined;
    if (state?.phase === 'called-off') {
      const text = `the measurement on ${node} was called off: ${state.reason}`;
      throw new UserError('unavailable', text, `holdfast logs --node=${node}`);
    }
    if (state?.phase === 'none' && member.incarnation !== incarnation) return member;
  }
  const text = `${node} has not come back from a reset within ${durationText(waitMs)}; a result counts when it joins`;
  throw new UserError('timeout', text, 'holdfast fence status');
}
