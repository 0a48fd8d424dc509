import type { ApiResponse } from '../../api/requests.ts';
import type { NodeQuestion } from '../../daemon/peer-questions.ts';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { primitiveOf } from '../../model/ids.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import { mayHaveVolumes } from './model/parts.ts';
import { type StepCall, volumeProtocol } from './model/protocol.ts';
import type { Volume } from './model/volume.ts';
import type { Volumes } from './port/volumes.ts';

export const featurePort: FeaturePort = { open: (around) => new VolumePort(around) };

/** Serves `replicate`. Its code is loaded with the first volume. */
class VolumePort implements Port<StepCall> {
  readonly protocol = volumeProtocol;
  readonly #around: PortAround;
  #volumes: Promise<Volumes> | undefined;

  constructor(around: PortAround) {
    this.#around = around;
  }

  perform(call: StepCall): void {
    void this.#load().then((it) => it.perform(call));
  }

  prepare({ action, instance }: Operation): Promise<unknown> | undefined {
    const resource = primitiveOf(instance);
    const used = action === 'start' ? this.#all().filter((it) => it.users.includes(resource)) : [];
    return used.length === 0 ? undefined : this.#load().then((it) => it.whyUnusable(used));
  }

  carryOut(
    operation: Operation,
    perform: () => Promise<OperationResult>,
  ): Promise<OperationResult> | undefined {
    const own = this.#all().find(({ id }) => id === operation.parameters.volume);
    if (own?.name !== primitiveOf(operation.instance)) return undefined;
    return this.#load().then((it) => it.carryOut(operation, own, perform));
  }

  answer(request: NodeQuestion): Promise<ApiResponse> | undefined {
    if (request.kind !== 'ask-host' || request.question.kind !== 'volume-check') return undefined;
    const { question } = request;
    return import('./host/host-facts.ts').then(async ({ hostFacts }) => {
      const answer = { kind: 'volume-check', facts: await hostFacts(question) } as const;
      return { kind: 'host', node: this.#around.self, answer, clock: undefined };
    });
  }

  async close(): Promise<void> {
    await (await this.#volumes)?.close();
  }

  #all(): readonly Volume[] {
    const state = this.#around.state();
    const { config } = state;
    return (config !== undefined && mayHaveVolumes(config) && state.facts().volumes) || [];
  }

  #load(): Promise<Volumes> {
    this.#volumes ??= import('./port/volumes.ts').then((it) => new it.Volumes(this.#around));
    return this.#volumes;
  }
}
