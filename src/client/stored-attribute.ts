import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalReport } from '../api/requests.ts';
import type { ControlClient } from './control-client.ts';

/** Maximum time to wait until a majority has stored an attribute: enough for an election on busy hosts. */
const CONFIRM_MS = 10_000;
const POLL_MS = 50;

/** Without a node: of the cluster. Without a value: deleted. */
export interface AttributeChange {
  readonly node: string | undefined;
  readonly name: string;
  readonly value: string | undefined;
  readonly scope: 'incarnation' | 'kept';
}

export interface AttributeAccess {
  readonly local: () => Promise<LocalReport>;
  readonly setAttribute: (what: AttributeChange) => Promise<unknown>;
}

export interface Waiting {
  /** Resolves when it is time to look again, with false if the time is up. */
  readonly pause: () => Promise<boolean>;
}

export function attributesOf(client: ControlClient): AttributeAccess {
  return {
    local: () => client.ask('local', {}).then(({ local }) => local),
    setAttribute: (what) => client.ask('set-attribute', what),
  };
}

/**
 * An agent answers before the log has an attribute, so a power cut can still lose it. This resolves when a majority of the
 * voters has stored it, or with false if the time is up.
 */
export async function storeAttribute(
  change: AttributeChange,
  cluster: AttributeAccess,
  { pause }: Waiting = waitingFor(CONFIRM_MS),
): Promise<boolean> {
  await cluster.setAttribute(change);
  do {
    const report = await cluster.local();
    if (report.quorate && committedValue(report, change) === change.value) return true;
    // An agent that restarts forgets the values that it has not stored yet.
    if (acceptedValue(report, change) !== change.value) await cluster.setAttribute(change);
  } while (await pause());
  return false;
}

export function waitingFor(ms: number): Waiting {
  const until = performance.now() + ms;
  return { pause: () => sleep(POLL_MS, performance.now() < until) };
}

type Values = Readonly<Record<string, string>> | undefined;

function committedValue({ facts }: LocalReport, change: AttributeChange): string | undefined {
  const { node, name, scope } = change;
  if (scope === 'kept') return own(facts.kept?.[node ?? ''], name);
  return own(facts.members.find((member) => member.node === node)?.attributes, name);
}

function acceptedValue(report: LocalReport, change: AttributeChange): string | undefined {
  const { node, name, scope } = change;
  if (node === undefined) return own(report.shared, name);
  const found = report.nodes.find((item) => item.node === node);
  return own(scope === 'kept' ? found?.kept : found?.transient, name);
}

function own(values: Values, name: string): string | undefined {
  return values !== undefined && Object.hasOwn(values, name) ? values[name] : undefined;
}
