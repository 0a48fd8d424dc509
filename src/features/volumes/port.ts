import type { ApiResponse } from '../../api/requests.ts';
import type { NodeQuestion } from '../../daemon/peer-questions.ts';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { primitiveOf } from '../../model/ids.ts';
import type { Operation } from '../../model/operation.ts';
import { mayHaveVolumes } from './model/parts.ts';
import { type StepCall, volumeProtocol } from './model/protocol.ts';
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

  prepare(operation: Operation): Promise<unknown> | undefined {
    const state = this.#around.state();
    const { config } = state;
    if (config === undefined || !mayHaveVolumes(config)) return undefined;
    const resource = primitiveOf(operation.instance);
    const { volumes = [] } = state.facts();
    const own = volumes.find(({ id }) => id === operation.parameters.volume);
    if (own?.name === resource) return this.#load().then((it) => it.prepare(operation, own));
    const used = volumes.filter(
      (it) => operation.action === 'start' && it.users.includes(resource),
    );
    return used.length === 0 ? undefined : this.#load().then((it) => it.whyUnusable(used));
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

  #load(): Promise<Volumes> {
    this.#volumes ??= import('./port/volumes.ts').then((it) => new it.Volumes(this.#around));
    return this.#volumes;
  }
}
