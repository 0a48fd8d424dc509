import type { Finding } from '../../../model/health/question.ts';
import { primitiveOf } from '../../../model/ids.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { ask } from '../../../runtime/checks/ask.ts';
import { busyMs } from '../../../runtime/checks/busy-time.ts';
import { isOverloaded } from '../../../runtime/is-overloaded.ts';
import type { Resources } from '../../../runtime/resources/resources.ts';
import { costProtocol } from '../../costs/model.ts';
import {
  type Asking,
  type HealthAnswer,
  type HealthCall,
  healthProtocol,
  type Signs,
} from '../model/protocol.ts';
import { Repeats } from '../model/repeats.ts';
import { controlled } from './controls.ts';
import { MemberSigns } from './member-signs.ts';

interface Running {
  readonly key: string;
  /** The beginning of the last check with this key that has passed. */
  passedAtMs: number;
  /** Since the first of the checks in a row that have failed. */
  members: MemberSigns | undefined;
  readonly stop: AbortController;
  timer?: NodeJS.Timeout | undefined;
}

/** Puts the questions of the machine, and repeats them while they pass. */
export class Asker {
  readonly #feed: (answer: PortAnswer) => void;
  readonly #resources: Pick<Resources, 'restartedAtMs' | 'processesOf'>;
  readonly #running = new Map<string, Running>();
  readonly #repeats = new Repeats();

  constructor(
    feed: (answer: PortAnswer) => void,
    resources: Pick<Resources, 'restartedAtMs' | 'processesOf'>,
  ) {
    this.#feed = feed;
    this.#resources = resources;
  }

  perform({ key, asking }: HealthCall): void {
    const before = this.#running.get(key);
    clearTimeout(before?.timer);
    before?.stop.abort();
    this.#running.delete(key);
    this.#repeats.follow({ key, asking });
    if (asking === undefined) return;
    const running: Running = {
      key,
      passedAtMs: before?.passedAtMs ?? 0,
      members: before?.members,
      stop: new AbortController(),
    };
    this.#running.set(key, running);
    this.#askAfter(asking.delayMs, asking, running);
  }

  close(): void {
    for (const key of [...this.#running.keys()]) this.perform({ key, asking: undefined });
  }

  #askAfter(delayMs: number, asking: Asking, running: Running): void {
    running.timer = setTimeout(() => void this.#ask(asking, running), delayMs);
  }

  async #ask(asking: Asking, running: Running): Promise<void> {
    const { id, question, repeat, peer, lateMs, instance } = asking;
    const { signal } = running.stop;
    const { key } = running;
    const began = performance.now();
    const busyBefore = busyMs();
    const answer = (found: Omit<HealthAnswer, 'key' | 'id' | 'agoMs'>): void => {
      const times = { agoMs: performance.now() - began, busyMs: busyMs() - busyBefore };
      this.#feed(healthProtocol.answer({ key, id, ...times, ...found }));
    };
    const take = (late: Finding): void => {
      if (late.kind === 'passed' && this.#running.has(key)) answer({ finding: late, isLate: true });
    };
    const finding = await ask(question, signal, lateMs ? { withinMs: lateMs, take } : undefined);
    if (signal.aborted) return;
    if (finding.kind === 'passed') [running.passedAtMs, running.members] = [began, undefined];
    const now = performance.now();
    const waitedMs = now - began - (busyMs() - busyBefore);
    if (finding.kind === 'passed' && repeat !== undefined && waitedMs <= repeat.withinMs)
      return this.#askAfter(this.#repeats.next(key, now + EARLY_MS) - now, asking, running);
    const result =
      finding.kind === 'failed' ? await controlled(question, finding, peer, signal) : { finding };
    const signs = finding.kind === 'failed' ? await this.#signs(asking, running) : undefined;
    if (signal.aborted) return;
    const restartedAtMs = (instance && this.#resources.restartedAtMs(instance)) ?? 0;
    const endMs = performance.now();
    const restartedAgoMs = restartedAtMs > running.passedAtMs ? endMs - restartedAtMs : undefined;
    answer({ ...result, signs, restartedAgoMs, isAfterGap: this.#repeats.takeGap(key) });
    if (instance === undefined || result.finding.kind === 'unasked') return;
    const kind = finding.kind === 'passed' ? 'answers' : 'silent';
    this.#feed(
      costProtocol.answer({ kind, resource: primitiveOf(instance), isOverloaded: isOverloaded() }),
    );
  }

  #signs({ members = [] }: Asking, running: Running): Promise<Signs> | undefined {
    if (members.length === 0) return undefined;
    running.members ??= new MemberSigns((instance) => this.#resources.processesOf(instance));
    return running.members.read(members);
  }
}

/** A timer may fire this much before its time. */
const EARLY_MS = 5;
