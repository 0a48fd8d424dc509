import type { ApiResponse } from '../../api/requests.ts';
import type { NodeQuestion } from '../../daemon/peer-questions.ts';
import type { FeaturePort, Port, PortAround, Remnant } from '../../daemon/port.ts';
import type { Operation, OperationResult } from '../../model/operation.ts';
import type { ArchiveCall } from './model/archive/protocol.ts';
import { copyProtocol, type StepCall } from './model/replicas/protocol.ts';
import { Databases } from './port/databases.ts';

export const featurePort: FeaturePort = { open: (around) => new PostgresqlPort(around) };

/** Serves the agent postgresql. */
class PostgresqlPort implements Port<StepCall> {
  readonly protocol = copyProtocol;
  readonly #databases: Databases;

  constructor(around: PortAround) {
    this.#databases = new Databases(around);
  }

  perform(call: StepCall | ArchiveCall): void {
    void ('archive' in call ? this.#databases.archive(call) : this.#databases.perform(call));
  }

  carryOut(
    operation: Operation,
    perform: () => Promise<OperationResult>,
  ): Promise<OperationResult> | undefined {
    return this.#databases.carryOut(operation, perform);
  }

  answer(request: NodeQuestion): Promise<ApiResponse> | undefined {
    if (request.kind !== 'ask-host' || request.question.kind !== 'database-check') return undefined;
    return this.#databases.check(request.question.cluster);
  }

  remnants(): Promise<readonly Remnant[]> {
    return this.#databases.remnants();
  }

  async close(): Promise<void> {
    await this.#databases.close();
  }
}
