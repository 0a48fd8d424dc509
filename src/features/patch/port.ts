import { existsSync } from 'node:fs';
import { endText } from '../../base/program-end.ts';
import type { FeaturePort, Port, PortAround } from '../../daemon/port.ts';
import { journal } from '../../runtime/journal.ts';
import { runProgram } from '../../runtime/run-program.ts';
import { PATCH_UNIT, workingNode } from './model.ts';
import { patch } from './state.ts';

export const featurePort: FeaturePort = { open: (around) => new PatchPort(around) };

const RETRY_MS = 10_000;

const startUnit: readonly string[] = [
  ...['systemd-run', '--quiet', '--collect', `--unit=${PATCH_UNIT}`],
  '--description=holdfast, patch of this node',
  // needrestart must not restart the unit in which the package manager runs.
  '--property=RefuseManualStop=yes',
  // Daemons that the command starts without systemd keep running.
  '--property=KillMode=process',
  ...['holdfast', 'cluster', 'patch', '--work'],
];

/** While it is the turn of this node, keeps the unit running that patches it. The unit outlives the agent. */
class PatchPort implements Port {
  readonly #around: PortAround;
  #notBeforeMs = 0;

  constructor(around: PortAround) {
    this.#around = around;
  }

  look(): void {
    const { self, state } = this.#around;
    const { newest } = state().sections.of(patch);
    if (workingNode(newest, Date.now()) !== self || performance.now() < this.#notBeforeMs) return;
    if (existsSync(`/run/systemd/transient/${PATCH_UNIT}`)) return;
    this.#notBeforeMs = Number.POSITIVE_INFINITY;
    void runProgram(startUnit).then((end) => {
      const hasFailed = end.exitCode !== 0;
      if (hasFailed) journal('warning', `agent: the patch cannot continue: ${endText(end)}`);
      this.#notBeforeMs = hasFailed ? performance.now() + RETRY_MS : 0;
    });
  }
}
