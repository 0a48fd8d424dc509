import { integer, string } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import { otherExitCodes } from '../../api/exit-codes.ts';
import { outputText } from '../../base/bounded-output.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { durationFlag, switchFlag } from '../flags.ts';
import { chooseNodes } from '../run/choose-nodes.ts';
import { commonExitCode, endText, groupResults, type NodeResult } from '../run/node-result.ts';
import { NodeRun, type Progress } from '../run/run-on-nodes.ts';
import { printable, runLines, runProgress } from '../screen/run-lines.ts';
import { UserError } from '../user-error.ts';

interface RunResult {
  readonly exitCode: number;
  readonly nodes: readonly {
    readonly node: string;
    readonly end: NodeResult['end'];
    readonly stdout: string;
    readonly stderr: string;
    /** Number of characters that were left out of the middle of the output. */
    readonly dropped: number;
    readonly durationMs: number;
  }[];
}

/** Interval of reports from each node, for the progress and without it. */
const REPORT_MS = 500;
const QUIET_REPORT_MS = 10_000;
/** A command that ends soon shows no progress. */
const PROGRESS_AFTER_MS = 400;

export default class Run extends ClusterCommand {
  static override summary = 'Run a command as root on several nodes.';
  static override description =
    'One word is a line for the shell, several are a program with its arguments. Equal outputs are shown once. Exit code: that of the command if all nodes agree, otherwise 112; 69: no node answered; 124: timeout; 130: interrupted. When the command ends or is interrupted, all processes that it has started end too.';
  static override examples: string[] = [
    'run --all -- uptime',
    "run --nodes=alpha,bravo -- 'df -h / | tail -1'",
    "run --where='rack = r1' --at-once=1 --timeout=10min -- apt-get -y upgrade",
  ];
  static override usage = 'run --all -- COMMAND';
  static override strict = false;
  static override flags: FlagInput<{
    all: boolean;
    nodes: string[] | undefined;
    where: string | undefined;
    'at-once': number | undefined;
    timeout: number | undefined;
  }> = {
    all: switchFlag('on all nodes'),
    nodes: string({ description: 'only on these nodes', helpValue: 'NODE,…', multiple: true }),
    where: string({
      description: 'only on nodes whose attributes match, as in rules',
      helpValue: 'CONDITION',
    }),
    'at-once': integer({ description: 'number of nodes that run it simultaneously', min: 1 }),
    timeout: durationFlag('timeout', 'end it on a node after this time'),
  };

  async run(): Promise<RunResult> {
    const { flags, argv: words } = await this.parse(Run);
    const argv = words.map(String);
    if (argv.length === 0) {
      throw new UserError('bad-request', 'a command is missing', 'holdfast run --all -- uptime');
    }
    const { all, where, timeout: timeoutMs } = flags;
    const nodes = chooseNodes(await this.client.status(), { all, nodes: flags.nodes ?? [], where });
    const isWatched = process.stderr.isTTY === true;
    const run = new NodeRun(
      this.client,
      {
        argv,
        nodes,
        timeoutMs,
        limit: flags['at-once'] ?? nodes.length,
        reportMs: isWatched ? REPORT_MS : QUIET_REPORT_MS,
        skipsShared: all || where !== undefined,
      },
      isWatched ? progressLine(process.stderr) : () => {},
    );
    const results = await interruptible(run);
    if (isWatched) process.stderr.write(clearLine);
    this.#show(results);
    const exitCode = commonExitCode(results);
    process.exitCode = exitCode;
    return { exitCode, nodes: results.map(jsonOf) };
  }

  /** The output of one node alone is printed as it is, for scripts. */
  #show(results: readonly NodeResult[]): void {
    if (this.jsonEnabled()) return;
    const [only, ...others] = results;
    if (only === undefined || others.length > 0) {
      this.log(runLines(groupResults(results), this.paint).join('\n'));
      return;
    }
    const text = outputText(only.output, false);
    process.stdout.write(process.stdout.isTTY && text !== '' ? `${printable(text)}\n` : text);
    const errors = printable(outputText({ ...only.output, dropped: 0 }, true));
    if (errors !== '') process.stderr.write(`${errors}\n`);
    const trouble = endText(only.end);
    if (trouble !== undefined) process.stderr.write(`holdfast: ${only.node}: ${trouble}\n`);
  }
}

function jsonOf({ node, end, output, durationMs }: NodeResult): RunResult['nodes'][number] {
  const stdout = outputText(output, false);
  const stderr = outputText({ ...output, dropped: 0 }, true);
  return { node, end, stdout, stderr, dropped: output.dropped, durationMs };
}

/** The first signal ends the command on all nodes, and its results are shown; the second one does not wait for that. */
async function interruptible(run: NodeRun): Promise<readonly NodeResult[]> {
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  let isSecond = false;
  const interrupt = (): void => {
    if (isSecond) process.exit(otherExitCodes.interrupted);
    isSecond = true;
    void run.interrupt();
  };
  for (const signal of signals) process.on(signal, interrupt);
  try {
    return await run.run();
  } finally {
    for (const signal of signals) process.off(signal, interrupt);
  }
}

const clearLine = '\r\u{1b}[2K';

function progressLine(output: NodeJS.WriteStream): (progress: Progress) => void {
  const begunMs = performance.now();
  return (progress) => {
    if (progress.running.size === 0 || performance.now() - begunMs < PROGRESS_AFTER_MS) return;
    output.write(`${clearLine}${runProgress(progress, output.columns || 80)}`);
  };
}
