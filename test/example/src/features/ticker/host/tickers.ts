import { gateOf } from '../../../model/lease/gate-number.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { runCommand } from '../../../runtime/resources/command.ts';
import { commandResult, gateShut, ocf, result } from '../../../runtime/resources/result.ts';
import type { Runner, RunnerAround } from '../../../runtime/resources/runner.ts';
import { servicePath } from '../../../runtime/resources/service-command.ts';

const script = ': >>"$FILE" && { while echo "$TEXT" >>"$FILE"; do sleep 0.1; done & }';

/** A start leaves its loop in a cell of the gate. `Resources` watches that cell, and empties it after a stop. */
export class Tickers implements Runner {
  readonly #around: RunnerAround;

  constructor(around: RunnerAround) {
    this.#around = around;
  }

  async perform(operation: Operation, signal: AbortSignal): Promise<OperationResult> {
    switch (operation.action) {
      case 'start':
        return this.#runs(operation)
          ? result('done', ocf.ok, '')
          : await this.#start(operation, signal);
      case 'monitor':
        return result('done', this.#runs(operation) ? ocf.ok : ocf.notRunning, '');
      case 'stop':
      case 'validate-all':
        return result('done', ocf.ok, '');
      default:
        return result('done', ocf.unimplemented, `a ticker has no action ${operation.action}`);
    }
  }

  #runs({ instance }: Operation): boolean {
    return this.#around.gate.cellsOf(instance).some((cell) => cell.processes().length > 0);
  }

  async #start(operation: Operation, signal: AbortSignal): Promise<OperationResult> {
    const { gate, launcher, outputDirectory } = this.#around;
    const { id, instance, parameters, timeoutMs } = operation;
    const cell = gate.makeCell(gateOf(operation), instance, `start-${id}`);
    if (cell === undefined) return gateShut();
    const { file = '', text = 'tick' } = parameters;
    const outcome = await runCommand({
      launcher,
      cell,
      argv: ['sh', '-c', script],
      environment: { PATH: servicePath, FILE: file, TEXT: text },
      timeoutMs,
      signal,
      outputDirectory,
    });
    return commandResult(outcome, (code) => (code === 0 ? ocf.ok : ocf.error), timeoutMs);
  }
}
