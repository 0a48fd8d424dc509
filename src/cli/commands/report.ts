import {
  chmodSync,
  constants,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
} from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { string } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import { outputOf, ProgramError } from '../../base/program-end.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import { utcText } from '../../model/text/utc-time.ts';
import { runProgram } from '../../runtime/for-commands/run-program.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { sinceFlag } from '../moment-flag.ts';
import { programHint } from '../program-hint.ts';
import { type MissingPart, sizeText } from '../report/collect-node.ts';
import { makeReport } from '../report/make-report.ts';
import { ProgressLines } from '../screen/progress-lines.ts';
import { UserError } from '../user-error.ts';

interface ReportResult {
  readonly file: string;
  readonly bytes: number;
  readonly nodes: readonly string[];
  readonly missing: readonly MissingPart[];
}

const DAY_MS = 86_400_000;

export default class Report extends ClusterCommand {
  static override summary = 'Collect a support bundle from all nodes, without secrets.';
  static override description =
    'One archive with status, events, decisions, configuration, logs, hosts and networks. Its README.txt lists what could not be collected.';
  static override examples: string[] = [
    'report',
    'report --since=2h',
    'report --out=case-71.tar.gz',
  ];
  static override flags: FlagInput<{
    since: number | undefined;
    out: string | undefined;
    node: string[] | undefined;
  }> = {
    since: sinceFlag('start of logs, events and decisions: 2h (ago), or a time; default: a day'),
    out: string({
      description: 'output file; by default a new file in this directory',
      helpValue: 'FILE',
    }),
    node: string({ description: 'only this node; may be repeated', multiple: true }),
  };

  async run(): Promise<ReportResult> {
    const { flags } = await this.parse(Report);
    const { cluster, known, trouble } = await this.#nodes();
    for (const node of flags.node ?? []) checkKnown('node', node, known);
    const nodes = flags.node ?? known;
    const time = utcText(Math.floor(Date.now() / 1000) * 1000).replaceAll(/[-:]/g, '');
    const name = `holdfast-${cluster}-${time}`;
    const out = resolve(flags.out ?? `${name}.tar.gz`);
    if (!existsSync(dirname(out))) {
      throw new UserError('no-input', `--out: there is no directory ${dirname(out)}`);
    }
    // For its owner only, under an unpredictable name.
    const place = mkdtempSync(join(tmpdir(), 'holdfast-report-'));
    try {
      const directory = join(place, name);
      mkdirSync(directory);
      const progress = new ProgressLines(process.stderr, nodes);
      const missing = await makeReport(this.client, {
        nodes,
        trouble,
        directory,
        sinceMs: flags.since ?? Date.now() - DAY_MS,
        report: (host, state, text) => progress.show({ host, state, text }),
      });
      const bytes = await packReport(place, name, out);
      this.log(`${out} (${sizeText(bytes)})`);
      return { file: out, bytes, nodes, missing };
    } finally {
      rmSync(place, { recursive: true, force: true });
    }
  }

  /** Without an agent only this host can report. */
  async #nodes(): Promise<{
    cluster: string;
    known: readonly string[];
    trouble: string | undefined;
  }> {
    try {
      const status = await this.client.status();
      const cluster = status.cluster.replaceAll(/[^\w.-]/g, '-');
      return { cluster, known: nodeNames(status), trouble: undefined };
    } catch (error) {
      const isDown =
        error instanceof ClusterError && ['unavailable', 'timeout'].includes(error.code);
      if (!isDown) throw error;
      process.stderr.write(`holdfast: only this host: ${error.message}\n`);
      return { cluster: 'node', known: [hostname()], trouble: error.message };
    }
  }
}

/**
 * Packs a directory with tar(1), and moves the complete archive to its destination, readable only by its owner. It does
 * not touch an existing file, or a link of another user.
 */
export async function packReport(directory: string, name: string, out: string): Promise<number> {
  const packed = join(directory, `${name}.tar.gz`);
  const argv = ['tar', '--create', '--gzip', '--owner=0', '--group=0', '--file', packed];
  try {
    outputOf(await runProgram([...argv, '--directory', directory, name]));
    chmodSync(packed, 0o600);
    copyFileSync(packed, out, constants.COPYFILE_EXCL);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') throw new UserError('exists', `${out} already exists`, '--out FILE');
    if (error instanceof ProgramError)
      throw new UserError('no-input', error.message, programHint(error));
    throw new UserError('disk', `${out} cannot be written: ${code ?? error}`, '--out FILE');
  }
  return statSync(out).size;
}
