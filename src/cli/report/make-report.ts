import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { StatusReport } from '../../api/requests.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import { nodeDirectories } from '../../model/nodes/node-directories.ts';
import { utcText } from '../../model/text/utc-time.ts';
import type { OwnState } from '../../provision/local-types.ts';
import { plainPaint } from '../../screen/paint.ts';
import { statusScreen } from '../../screen/status-screen.ts';
import { diagnose, examine } from '../doctor/examine.ts';
import { doctorLines } from '../screen/doctor-lines.ts';
import { localProvision } from '../set-up/local-provision.ts';
import { type AskPiece, collectNode, type MissingPart } from './collect-node.ts';

export interface ReportWish {
  readonly nodes: readonly string[];
  /** Why there is this host alone; undefined: its agent answers. */
  readonly trouble: string | undefined;
  readonly sinceMs: number;
  /** Where it is written, one directory for each node. */
  readonly directory: string;
  readonly report: (node: string, state: 'doing' | 'done' | 'failed', text: string) => void;
}

const screen = { width: 100, paint: plainPaint, all: true } as const;

/** Fetches everything from all nodes in parallel, and lists what is missing. */
export async function makeReport(
  client: ControlClient,
  wish: ReportWish,
): Promise<readonly MissingPart[]> {
  const { nodes, trouble, sinceMs, directory, report } = wish;
  const fromHere = trouble === undefined ? undefined : await askHere(sinceMs);
  const found = await Promise.all(
    nodes.map(async (node) => {
      const place = join(directory, node);
      mkdirSync(place);
      const ask: AskPiece =
        fromHere ??
        (async (part, after) => (await client.reportPiece(node, part, sinceMs, after)).value);
      const missing = await collectNode(node, place, ask, (text) => report(node, 'doing', text));
      writeStatusText(place);
      report(node, missing.length === 0 ? 'done' : 'failed', summary(missing));
      return missing;
    }),
  );
  const missing = found.flat();
  const examination = await examine(client, undefined);
  write(directory, 'doctor.txt', doctorLines(examination, diagnose(examination), screen));
  write(directory, 'README.txt', aboutLines(wish, missing));
  return missing;
}

/**
 * Without an agent: what this host and its log say. The log has the secrets that must be masked; while an agent that
 * does not answer has it open, they are unknown, so the output of programs is left out.
 */
async function askHere(sinceMs: number): Promise<AskPiece> {
  const { ownView } = await import('../../host-answers/own-view.ts');
  const { reportPiece } = await import('../../host-answers/report/report-piece.ts');
  const known = await readKnown();
  const view = ownView(typeof known === 'string' ? undefined : known);
  return (part, after) => {
    if (typeof known === 'string' && part === 'journal') {
      const text = `left out, because its secrets are not known and cannot be masked (${known}): journalctl -u holdfast`;
      throw new ClusterError('unavailable', text);
    }
    return reportPiece({ kind: 'report', part, sinceMs, after }, view);
  };
}

/** The state in the log of this node, or why it cannot be read. */
async function readKnown(): Promise<OwnState | string> {
  const { readOwnState } = await localProvision();
  try {
    return await readOwnState(nodeDirectories(process.env));
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

function summary(missing: readonly MissingPart[]): string {
  const [first] = missing;
  if (first === undefined) return 'complete';
  if (first.part === undefined) return first.reason;
  return `without ${missing.map(({ part }) => part).join(', ')}: ${first.reason}`;
}

/** The status as people read it, beside the one for programs. */
function writeStatusText(place: string): void {
  try {
    const status = JSON.parse(readFileSync(join(place, 'status.json'), 'utf8')) as StatusReport;
    write(place, 'status.txt', [statusScreen(status, screen)]);
  } catch {
    // The node has reported the reason.
  }
}

function write(directory: string, name: string, lines: readonly string[]): void {
  writeFileSync(join(directory, name), `${lines.join('\n')}\n`, { flag: 'wx' });
}

function aboutLines(
  { nodes, sinceMs, trouble }: ReportWish,
  missing: readonly MissingPart[],
): readonly string[] {
  return [
    `Report of ${nodes.join(', ')}, made on ${hostname()} at ${utcText(Date.now())}.`,
    `Events, journals and decisions from ${utcText(sinceMs)} on.`,
    '',
    'doctor.txt  current problems, with a fix for each',
    'NODE/       data of that node: status, events, configuration, journal, host, network, versions;',
    '            to repeat a decision, save its line of decisions.jsonl in a file: holdfast replay FILE',
    '',
    'Values of secret parameters, and values after words like "password", are replaced by ***.',
    ...(trouble === undefined ? [] : ['', `Only this host is included: ${trouble}.`]),
    '',
    missing.length === 0 ? 'Nothing is missing.' : 'Missing:',
    ...missing.map(
      ({ node, part, reason }) => `  ${node}${part === undefined ? '' : `/${part}`}: ${reason}`,
    ),
  ];
}
