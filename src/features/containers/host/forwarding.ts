import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { endText } from '../../../base/program-end.ts';
import type { InstanceId } from '../../../model/ids.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { readText } from '../../../runtime/gate/proc.ts';
import { journal } from '../../../runtime/journal.ts';
import { replaceFile } from '../../../runtime/replace-file.ts';
import { ocf, result } from '../../../runtime/resources/result.ts';
import { programPath, runProgram } from '../../../runtime/run-program.ts';
import type { ContainerSpec } from '../model/container.ts';
import { addressesOf } from './container-addresses.ts';
import type { ContainerRecord } from './container-files.ts';
import { isRunning } from './end-watch.ts';
import {
  type FirewallRule,
  type Passage,
  passagesOf,
  type RuleSource,
  readRules,
  ruleSources,
  staleRules,
} from './firewall-rules.ts';
import { podman, podmanError } from './podman.ts';
import { redirectUdpClients } from './udp-clients.ts';

/** Why traffic does not reach a running container, or does not leave it. */
interface RulesTrouble {
  readonly text: string;
  /** False: a repair is under way. */
  readonly isFailure: boolean;
}

interface Followed {
  readonly instance: InstanceId;
  readonly record: ContainerRecord;
  readonly ports: ContainerSpec['ports'];
  /** The file with what the rules did after the start. It outlives the agent. */
  readonly path: string;
  expected: readonly Passage[] | undefined;
  rulesTrouble?: RulesTrouble | undefined;
  udpTrouble?: string | undefined;
}

/** For hosts without nft, and for the legacy kind of iptables, which it does not see. */
const lookMs = 5000;
/** A reload of the firewall takes several steps. */
const settleMs = 200;
const namesMax = 3;

/**
 * Keeps the rules of podman in the firewall for as long as their containers run (ADR 118). Which rules a container needs
 * depends on its network and on podman's back end, so those after its start are taken as the measure.
 */
export class Forwarding {
  readonly #followed = new Map<InstanceId, Followed>();
  /** What has been read in this look. */
  readonly #rules = new Map<RuleSource, readonly FirewallRule[] | undefined>();
  #timer: NodeJS.Timeout | undefined;
  #soon: NodeJS.Timeout | undefined;
  #monitor: ChildProcess | undefined;
  #isLooking = false;
  #isDue = false;

  /**
   * Follows a running container until it ends. Resolves when its UDP clients reach it.
   * @param directory of its files
   */
  async follow(
    instance: InstanceId,
    record: ContainerRecord,
    { network, ports }: Pick<ContainerSpec, 'network' | 'ports'>,
    directory: string,
  ): Promise<void> {
    const isKnown = this.#followed.get(instance)?.record.id === record.id;
    if (isKnown || network === 'host' || network === 'none') return;
    const path = join(directory, 'firewall.json');
    const saved = readText(path);
    const followed = {
      instance,
      record,
      ports,
      path,
      expected: saved ? JSON.parse(saved) : undefined,
    };
    this.#followed.set(instance, followed);
    this.#timer ??= this.#begin();
    void this.#look();
    await this.#redirect(followed);
  }

  /** The result of a monitor, with what is known of the traffic of the container. */
  judged({ instance }: Operation, answer: OperationResult): OperationResult {
    const { rulesTrouble, udpTrouble } = this.#followed.get(instance) ?? {};
    if (answer.exitCode !== ocf.ok) return answer;
    if (rulesTrouble !== undefined) {
      return result('done', rulesTrouble.isFailure ? ocf.error : ocf.degraded, rulesTrouble.text);
    }
    if (udpTrouble === undefined) return answer;
    return result(
      'done',
      ocf.degraded,
      `UDP clients from before its start may not reach it: ${udpTrouble}`,
    );
  }

  close(): void {
    this.#followed.clear();
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#monitor?.kill('SIGKILL');
  }

  #begin(): NodeJS.Timeout {
    try {
      this.#monitor = this.#monitorDeletions();
    } catch {
      // The host has no memory for a process. The timer remains.
    }
    return setInterval(() => {
      if (this.#followed.size === 0) this.close();
      else void this.#look();
    }, lookMs).unref();
  }

  #monitorDeletions(): ChildProcess {
    const words = ['--pdeathsig', 'KILL', 'nft', 'monitor', 'destroy', 'rules'];
    const env = { PATH: programPath };
    const monitor = spawn('setpriv', words, { env, stdio: ['ignore', 'pipe', 'ignore'] });
    monitor.on('error', () => {}); // The timer remains.
    monitor.stdout.on('data', () => {
      this.#soon ??= setTimeout(() => {
        this.#soon = undefined;
        void this.#look();
      }, settleMs).unref();
    });
    return monitor;
  }

  /** One at a time; a look that is asked for meanwhile follows. */
  async #look(): Promise<void> {
    this.#isDue = true;
    if (this.#isLooking) return;
    this.#isLooking = true;
    while (this.#isDue) {
      this.#isDue = false;
      this.#rules.clear();
      for (const followed of [...this.#followed.values()]) {
        await this.#keep(followed).catch((error: unknown) =>
          journal(
            'warning',
            `${followed.instance}: its firewall rules cannot be checked: ${error}`,
          ),
        );
      }
    }
    this.#isLooking = false;
  }

  async #keep(followed: Followed): Promise<void> {
    const { instance, record } = followed;
    if (!isRunning(record)) {
      if (this.#followed.get(instance) === followed) this.#followed.delete(instance);
      return;
    }
    const addresses = addressesOf(record.main.pid);
    let rules = await this.#read(followed);
    if (rules === undefined || !isRunning(record)) return;
    const lost = lostText(followed, passagesOf(rules, addresses));
    let why: string | undefined;
    if (lost !== undefined) {
      const text = `the firewall has lost the rules for ${lost}`;
      followed.rulesTrouble ??= { text: `${text}; they are being restored`, isFailure: false };
      const { exitCode, stderr } = await podman(['network', 'reload', record.id]);
      if (exitCode !== 0) why = podmanError(stderr) ?? 'podman has failed';
      this.#rules.clear();
      rules = await this.#read(followed);
      if (rules === undefined || !isRunning(record)) return;
    }
    const present = passagesOf(rules, addressesOf(record.main.pid));
    if (followed.expected === undefined && why === undefined) remember(followed, present);
    const stale = staleRules(rules, addresses);
    const text = stillLostText(lostText(followed, present), why) ?? (await this.#delete(stale));
    // Once may be another reload of the firewall, during the repair.
    const isFailure = followed.rulesTrouble?.text === text;
    followed.rulesTrouble = text === undefined ? undefined : { text, isFailure };
    if (text !== undefined) return;
    if (lost !== undefined)
      journal('warning', `${instance}: restored the firewall rules for ${lost}`);
    if (stale.length > 0) {
      journal(
        'warning',
        `${instance}: deleted firewall rules that led to a former container; do not save those of podman`,
      );
    }
    if (lost !== undefined || stale.length > 0 || followed.udpTrouble)
      await this.#redirect(followed);
  }

  async #read({ expected }: Followed): Promise<readonly FirewallRule[] | undefined> {
    const sources = new Set(expected?.map(({ source }) => source) ?? ruleSources);
    for (const source of sources) {
      if (!this.#rules.has(source)) this.#rules.set(source, await readRules(source));
    }
    const found = [...sources].map((source) => this.#rules.get(source));
    // At first it is not known which of the programs this host has.
    const isRead = expected === undefined ? found.some(Boolean) : found.every(Boolean);
    return isRead ? found.flatMap((rules) => rules ?? []) : undefined;
  }

  /** @returns why a rule remains */
  async #delete(stale: readonly FirewallRule[]): Promise<string | undefined> {
    for (const { deletion } of stale) {
      this.#rules.clear();
      const end = await runProgram(deletion);
      if (end.exitCode !== 0) return `a firewall rule leads to a former container: ${endText(end)}`;
    }
    return undefined;
  }

  async #redirect(followed: Followed): Promise<void> {
    const addresses = addressesOf(followed.record.main.pid);
    followed.udpTrouble = await redirectUdpClients({ ports: followed.ports, addresses }).catch(
      String,
    );
  }
}

/** What the rules no longer do; undefined: nothing. */
function lostText({ expected, ports }: Followed, present: readonly Passage[]): string | undefined {
  // The firewall may have been reloaded between the start and the first look.
  if (expected === undefined)
    return ports.length > 0 && present.length === 0 ? 'its ports' : undefined;
  const names = new Set(present.map(({ name }) => name));
  const lost = [...new Set(expected.map(({ name }) => name))].filter((name) => !names.has(name));
  if (lost.length === 0) return undefined;
  return (
    lost.toSorted().toReversed().slice(0, namesMax).join(', ') +
    (lost.length > namesMax ? ' and more' : '')
  );
}

function stillLostText(lost: string | undefined, why: string | undefined): string | undefined {
  const cause = why === undefined ? '' : `: ${why}`;
  return (
    lost &&
    `the firewall has lost the rules for ${lost}, and podman network reload does not restore them${cause}`
  );
}

function remember(followed: Followed, expected: readonly Passage[]): void {
  followed.expected = expected;
  replaceFile(followed.path, JSON.stringify(expected));
}
