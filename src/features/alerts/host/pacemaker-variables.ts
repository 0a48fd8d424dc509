import type { ClusterEvent, Happening } from '../../../model/event.ts';
import { happeningText } from '../../../model/event-text.ts';

type Variables = Readonly<Record<string, string>>;

/** The version of Pacemaker whose variables these are: agents ask whether there is one. */
const PACEMAKER_VERSION = '2.1.6';
/** Pacemaker's codes for the result of an operation (`CRM_alert_status`). */
const statuses = { done: '0', timedOut: '2', failed: '4' } as const;
/** OCF: it does not run. */
const NOT_RUNNING = '7';
/** The interval of a recurring monitor; 0 would be a probe. The exact one is unknown. */
const MONITOR_INTERVAL_MS = '10000';

/** The environment in which Pacemaker runs its alert agents, made from an event of ours. */
export function pacemakerVariables(
  event: ClusterEvent,
  recipient: string,
  timeFormat: string,
): Variables {
  const { atMs, number, what } = event;
  const common = {
    CRM_alert_version: PACEMAKER_VERSION,
    CRM_alert_recipient: recipient,
    CRM_alert_node_sequence: String(number),
    CRM_alert_timestamp: formatTime(atMs, timeFormat),
    CRM_alert_timestamp_epoch: String(Math.floor(atMs / 1000)),
    CRM_alert_timestamp_usec: String((atMs % 1000) * 1000),
    HOLDFAST_TEXT: happeningText(what),
    HOLDFAST_EVENT: JSON.stringify(event),
  };
  return { ...common, ...specific(what) };
}

function specific(what: Happening): Variables {
  switch (what.kind) {
    case 'node-joined':
    case 'alert-test':
      return nodeVariables(what.node, 'member');
    case 'node-left':
    case 'node-lost':
      return nodeVariables(what.node, 'lost');
    case 'node-down':
      return nodeVariables(what.node, 'down');
    case 'went-alone':
      return nodeVariables(what.peer, 'down');
    case 'fence-done':
    case 'fence-tried': {
      const { node, action } = what;
      const rc = what.kind === 'fence-done' ? '0' : '1';
      return fencingVariables(node, action, rc, happeningText(what));
    }
    case 'fence-failed':
      return fencingVariables(what.node, 'off', '1', happeningText(what));
    case 'fence-device-failed':
    case 'fence-device-mended': {
      const rc = what.kind === 'fence-device-mended' ? '0' : '1';
      return fencingVariables(what.node, 'monitor', rc, happeningText(what));
    }
    case 'done':
    case 'failed':
    case 'forced':
    case 'stopped-by-hand':
    case 'started-by-hand':
    case 'degraded':
    case 'fitness':
    case 'mended':
      return resourceVariables(what);
    default:
      // No word of Pacemaker's: agents that know only its own pass it by.
      return { CRM_alert_kind: 'holdfast', CRM_alert_desc: happeningText(what) };
  }
}

function nodeVariables(node: string, state: string): Variables {
  return { CRM_alert_kind: 'node', CRM_alert_node: node, CRM_alert_desc: state };
}

function fencingVariables(node: string, task: string, rc: string, text: string): Variables {
  return {
    CRM_alert_kind: 'fencing',
    CRM_alert_node: node,
    CRM_alert_task: task,
    CRM_alert_rc: rc,
    CRM_alert_desc: text,
  };
}

type ResourceHappening = Extract<
  Happening,
  {
    readonly kind:
      | 'done'
      | 'failed'
      | 'forced'
      | 'degraded'
      | `${string}-by-hand`
      | 'fitness'
      | 'mended';
  }
>;

function resourceVariables(what: ResourceHappening): Variables {
  const { task, rc, status, desc, spentMs = 0 } = outcomeOf(what);
  return {
    CRM_alert_kind: 'resource',
    CRM_alert_node: what.node,
    CRM_alert_rsc: what.instance,
    CRM_alert_task: task,
    CRM_alert_interval: task === 'monitor' ? MONITOR_INTERVAL_MS : '0',
    CRM_alert_rc: rc,
    CRM_alert_target_rc: '0',
    CRM_alert_status: status,
    CRM_alert_desc: desc,
    CRM_alert_exec_time: String(Math.round(spentMs)),
  };
}

interface Outcome {
  readonly task: string;
  readonly rc: string;
  readonly status: string;
  readonly desc: string;
  readonly spentMs?: number;
}

function outcomeOf(what: ResourceHappening): Outcome {
  switch (what.kind) {
    case 'done': {
      const task = what.action.replace('-', '_');
      return { task, rc: '0', status: statuses.done, desc: 'ok', spentMs: what.durationMs };
    }
    case 'failed': {
      if (what.action === 'exit') {
        return { task: 'monitor', rc: NOT_RUNNING, status: statuses.done, desc: 'not running' };
      }
      const isLate = /timed out|not finished in time/i.test(what.text);
      const status = isLate ? statuses.timedOut : statuses.failed;
      const desc = isLate ? 'Timed Out' : 'error';
      return { task: what.action.replace('-', '_'), rc: String(what.exitCode), status, desc };
    }
    case 'forced':
      return { task: 'stop', rc: '1', status: statuses.failed, desc: 'error' };
    case 'stopped-by-hand':
      return { task: 'monitor', rc: NOT_RUNNING, status: statuses.done, desc: 'stopped by hand' };
    case 'started-by-hand':
      return { task: 'start', rc: '0', status: statuses.done, desc: 'ok' };
    case 'degraded':
    case 'fitness': {
      const rc = what.text === undefined ? '0' : '190';
      return { task: 'monitor', rc, status: statuses.done, desc: what.text ?? 'ok' };
    }
    case 'mended':
      return { task: 'monitor', rc: '0', status: statuses.done, desc: what.text };
  }
}

/** The formats of date(1) that alerts of Pacemaker clusters use, in local time. */
export function formatTime(atMs: number, format: string): string {
  const date = new Date(atMs);
  const two = (value: number): string => String(value).padStart(2, '0');
  const parts: Readonly<Record<string, string>> = {
    Y: String(date.getFullYear()),
    m: two(date.getMonth() + 1),
    d: two(date.getDate()),
    H: two(date.getHours()),
    M: two(date.getMinutes()),
    S: two(date.getSeconds()),
    s: String(Math.floor(atMs / 1000)),
    '%': '%',
  };
  const nanoseconds = String((atMs % 1000) * 1_000_000).padStart(9, '0');
  return format
    .replaceAll('%F', '%Y-%m-%d')
    .replaceAll('%T', '%H:%M:%S')
    .replaceAll(/%0?(\d?)N/g, (_, digits: string) => nanoseconds.slice(0, Number(digits || 9)))
    .replaceAll(/%([YmdHMSs%])/g, (whole, letter: string) => parts[letter] ?? whole);
}
