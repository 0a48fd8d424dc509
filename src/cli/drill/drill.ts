import type { StatusReport } from '../../api/requests.ts';
import { resourceViews } from '../../api/view/resource-view.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { ChangeOptions } from '../changes/change.ts';
import { type Asked, guarded } from '../changes/guarded.ts';
import { switchNode } from '../nodes/switch-node.ts';
import { showError } from '../process-end.ts';
import { UserError } from '../user-error.ts';
import { waitUntilFenced } from '../waiting/wait-until-fenced.ts';
import { waitUntil, waitUntilJoined, waitUntilSettled } from '../waiting/wait-until-settled.ts';
import { type ClientGap, ClientWatch, type WatchTarget } from './client-watch.ts';

export interface DrillPlan {
  readonly node: string;
  /** The node is switched off by its fence device, as a failure would come; else in good order. */
  readonly powerOff: boolean;
  /** Resources that run there only, at the top of the configuration: they move away, and come back. */
  readonly resources: readonly string[];
  readonly targets: readonly WatchTarget[];
  /** Resources stay on their new nodes. */
  readonly stay: boolean;
  /** The time for each part of the drill. */
  readonly waitMs: number;
  readonly asked: Asked;
}

export interface DrillReport {
  readonly node: string;
  readonly powerOff: boolean;
  readonly resources: readonly { readonly name: string; readonly went: readonly string[] }[];
  /** The time until all ran elsewhere. */
  readonly tookMs: number;
  readonly away: readonly ClientGap[];
  /** The downtime while resources moved back; undefined: they stay. */
  readonly back: readonly ClientGap[] | undefined;
  /** Resources that could not be moved back, and why. */
  readonly left: readonly string[];
}

const EVERY_TARGET_MS = 5000;

/** Takes a node out and puts it back, while a client looks on. Whatever happens, the node is asked back in. */
export async function drill(
  client: ControlClient,
  plan: DrillPlan,
  report: (text: string) => void,
): Promise<DrillReport> {
  const { node, powerOff, resources, targets, stay, waitMs } = plan;
  const watch = new ClientWatch(targets);
  const undo = new Undo(client, plan);
  try {
    const silent = await watch.untilAnswered(0, EVERY_TARGET_MS);
    for (const target of silent)
      report(`${target} does not answer this host: its downtime cannot be measured`);
    const begunAt = performance.now();
    report(powerOff ? `${node} is being powered off` : `${node} is being put on standby`);
    const after = await (powerOff ? loseNode(client, plan, report) : undo.standby());
    const tookMs = performance.now() - begunAt;
    await watch.untilAnswered(performance.now(), EVERY_TARGET_MS);
    const away = watch.gapsSince(begunAt);
    const went = resources.map((name) => ({
      name,
      went: placesOf(after, name).filter((place) => place !== node),
    }));
    report('the cluster has settled; bringing the node back');
    const backAt = performance.now();
    await undo.online();
    if (powerOff) await waitUntilJoined(client, [node], waitMs);
    const left = stay ? [] : await goBack(client, plan);
    await watch.untilAnswered(performance.now(), EVERY_TARGET_MS);
    const back = stay ? undefined : watch.gapsSince(backAt);
    return { node, powerOff, resources: went, tookMs, away, back, left };
  } finally {
    watch.stop();
    await undo.online();
  }
}

/** Ends the standby of the drill, once, also after an interruption. */
class Undo {
  readonly #client: ControlClient;
  readonly #plan: DrillPlan;
  #isOut = false;
  readonly #interrupted = (): void => {
    void this.online()
      .catch((error: unknown) => showError(error, false))
      .finally(() => process.exit(130));
  };

  constructor(client: ControlClient, plan: DrillPlan) {
    this.#client = client;
    this.#plan = plan;
  }

  async standby(): Promise<StatusReport> {
    const { node, waitMs, asked } = this.#plan;
    this.#isOut = true;
    for (const signal of signals) process.on(signal, this.#interrupted);
    const options: ChangeOptions = {
      waitMs,
      dryRun: false,
      around: (_, write) => guarded(this.#client, asked, write),
    };
    const done = await switchNode(this.#client, node, 'drill', { standby: 'soft' }, options);
    return done.status ?? (await this.#client.status());
  }

  async online(): Promise<void> {
    if (!this.#isOut) return;
    this.#isOut = false;
    const { node, waitMs } = this.#plan;
    const options = { waitMs, dryRun: false };
    try {
      await throughTrouble(() =>
        switchNode(this.#client, node, 'drill over', { standby: false }, options),
      );
    } catch (error) {
      const words = error instanceof Error ? error.message : String(error);
      const text = `${node} may still be on standby: ${words}`;
      throw new UserError('unsatisfied', text, `holdfast node online ${node}`, error);
    } finally {
      for (const signal of signals) process.off(signal, this.#interrupted);
    }
  }
}

/** An election, or the restart of an agent, is over soon. */
const PASSING_MS = 15_000;
const RETRY_MS = 500;
const passing: readonly string[] = ['unavailable', 'no-leader', 'no-quorum', 'conflict'];

async function throughTrouble<T>(change: () => Promise<T>): Promise<T> {
  const until = performance.now() + PASSING_MS;
  for (;;) {
    try {
      return await change();
    } catch (error) {
      const isPassing = error instanceof ClusterError && passing.includes(error.code);
      if (!isPassing || performance.now() > until) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

async function loseNode(
  client: ControlClient,
  { node, waitMs, resources, asked }: DrillPlan,
  report: (text: string) => void,
): Promise<StatusReport> {
  await guarded(client, asked, async () => {
    await client.ask('fence', { node, action: 'reboot' });
    await waitUntilFenced(client, node, waitMs, report);
  });
  return await waitUntil(client, waitMs, (status) => {
    const isBack = resources.every((name) => {
      const places = placesOf(status, name);
      return places.length > 0 && !places.includes(node);
    });
    return isBack && status.settled;
  });
}

function placesOf(status: StatusReport, name: string): readonly string[] {
  const view = resourceViews(status).find((item) => item.name === name);
  return view?.state === 'running' ? view.nodes : [];
}

/** Moves back the resources that do not return by themselves. */
async function goBack(
  client: ControlClient,
  { node, resources, waitMs }: DrillPlan,
): Promise<readonly string[]> {
  const left: string[] = [];
  for (const name of resources) {
    try {
      if (placesOf(await client.status(), name).includes(node)) continue;
      const { index } = await client.ask('move', { resource: name, to: node });
      await waitUntilSettled(client, index, waitMs);
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      left.push(`${name}: ${error.message}`);
    }
  }
  return left;
}
