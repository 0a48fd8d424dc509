import type { Topic } from '../api/declared/declaration.ts';
import type { ApiResponse, StatusReport } from '../api/requests.ts';
import { inRankOrder } from '../base/ranked.ts';
import type { HeartToAgent, HeartView } from '../core/membership/heart-protocol.ts';
import * as features from '../features/ports.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../model/ids.ts';
import type { Seeking } from '../model/lease/outside.ts';
import type { Operation, OperationResult } from '../model/operation.ts';
import { type PortCall, performCall } from '../model/port-protocol.ts';
import type { Lack } from '../model/readiness/lacks.ts';
import { ocf, result } from '../runtime/resources/result.ts';
import type { NodeQuestion } from './peer-questions.ts';
import type { FeaturePort, Port, PortAround, PortMessage, Remnant } from './port.ts';

/** The ports of all features as one. `Port` describes the methods. */
export class FeaturePorts {
  readonly #ports: readonly Port[];
  readonly #isPaused: () => boolean;
  /** Topics that have changed during a pause. */
  readonly #missed = new Set<Topic>();

  /** `isPaused`: the applied state passes through the past, so no port may follow it. */
  constructor(around: PortAround, isPaused: () => boolean) {
    this.#isPaused = isPaused;
    this.#ports = inRankOrder<FeaturePort>(features).map((feature) => feature.open(around));
  }

  get trouble(): readonly string[] {
    return this.#ports.flatMap((port) => port.trouble ?? []);
  }

  perform(effect: PortCall): void {
    performCall(this.#ports, effect);
  }

  look(): void {
    if (this.#isPaused()) return;
    for (const topic of this.#missed) this.changed(topic);
    this.#missed.clear();
    for (const port of this.#ports) port.look?.();
  }

  changed(topic: Topic): void {
    if (this.#isPaused()) this.#missed.add(topic);
    else for (const port of this.#ports) port.changed?.(topic);
  }

  fromHeart(message: HeartToAgent): void {
    for (const port of this.#ports) port.fromHeart?.(message);
  }

  viewed(view: HeartView): void {
    for (const port of this.#ports) port.viewed?.(view);
  }

  /** `begin` is called before this returns, unless a port has something to prepare. */
  prepare(operation: Operation, begin: (instead?: OperationResult) => void): void {
    const waits = this.#ports.flatMap((port) => port.prepare?.(operation) ?? []);
    if (waits.length === 0) begin();
    else void Promise.all(waits).then((ends) => begin(ends.flatMap(resultIn)[0]));
  }

  /** `perform` is called before this returns, unless a port takes the operation over. */
  carryOut(operation: Operation, perform: (done: Done) => void, done: Done): void {
    const [taken] = this.#ports.flatMap(
      (port) => port.carryOut?.(operation, () => new Promise(perform)) ?? [],
    );
    if (taken === undefined) perform(done);
    else void taken.then(done);
  }

  seeks(operation: Operation): Seeking | undefined {
    return this.#ports.flatMap((port) => port.seeks?.(operation) ?? [])[0];
  }

  isServer({ instance }: Operation): boolean {
    return this.#ports.some((port) => port.isServer?.(primitiveOf(instance)));
  }

  async report(status: StatusReport): Promise<StatusReport> {
    let report = status;
    for (const port of this.#ports) report = (await port.report?.(report)) ?? report;
    return report;
  }

  async test(resource: ResourceId): Promise<Lack | undefined> {
    const lacks = await Promise.all(this.#ports.map((port) => port.test?.(resource)));
    return lacks.find((lack) => lack !== undefined);
  }

  finished(operation: Operation, result: OperationResult): void {
    for (const port of this.#ports) port.finished?.(operation, result);
  }

  receive(from: NodeId, message: PortMessage): void {
    for (const port of this.#ports) port.receive?.(from, message);
  }

  connected(peer: NodeId): void {
    for (const port of this.#ports) port.connected?.(peer);
  }

  answer(question: NodeQuestion): Promise<ApiResponse> | undefined {
    for (const port of this.#ports) {
      const answer = port.answer?.(question);
      if (answer !== undefined) return answer;
    }
    return undefined;
  }

  async remnants(): Promise<readonly Remnant[]> {
    return (await Promise.all(this.#ports.map((port) => port.remnants?.() ?? []))).flat();
  }

  async close(): Promise<void> {
    await Promise.all(this.#ports.map((port) => port.close?.()));
  }
}

type Done = (result: OperationResult) => void;

function resultIn(prepared: unknown): readonly OperationResult[] {
  if (typeof prepared === 'string') return [result('done', ocf.error, prepared)];
  return 'status' in Object(prepared) ? [prepared as OperationResult] : [];
}
