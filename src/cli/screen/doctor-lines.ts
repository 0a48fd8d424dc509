import { isAtRisk } from '../../api/present-survival.ts';
import { clockDifferenceText } from '../../model/text/duration.ts';
import type { Mood } from '../../screen/paint.ts';
import { safeText, wrap, wrapRemedy } from '../../screen/safe-text.ts';
import type { Screen } from '../../screen/status-screen.ts';
import { remedyLines } from '../../screen/survival-lines.ts';
import { type Row, tableLines } from '../../screen/table.ts';
import { examinedSurvival } from '../doctor/failover.ts';
import type { Examination, ExaminedHost, Finding, FindingSeverity } from '../doctor/finding.ts';

const moods: Readonly<Record<FindingSeverity, Mood>> = {
  fault: 'bad',
  warning: 'warn',
  note: 'dim',
};

/** `holdfast doctor`: the problems, each with its fix, then the measurements. */
export function doctorLines(
  examination: Examination,
  findings: readonly Finding[],
  screen: Screen,
): readonly string[] {
  const { hosts, missing } = examination;
  const survival = examinedSurvival(examination, findings);
  const nodes = hosts.length + missing.length;
  const looked = `checked ${hosts.length} of ${nodes} ${nodes === 1 ? 'node' : 'nodes'}`;
  const counts = (['fault', 'warning', 'note'] as const).flatMap((severity) => {
    const count = findings.filter((item) => item.severity === severity).length;
    return count === 0 ? [] : [`${count} ${severity}${count === 1 ? '' : 's'}`];
  });
  return [
    `${looked}: ${counts.length === 0 ? 'no problems' : counts.join(', ')}`,
    // A risk that was not accepted is a finding.
    ...(survival === undefined || isAtRisk(survival)
      ? []
      : wrap(safeText(survival.text), screen.width)),
    ...(findings.length === 0 ? [] : ['']),
    ...findings.flatMap((finding) => findingLines(finding, screen)),
    '',
    ...tableLines(head, hosts.map(measured), screen.width, screen.paint),
  ];
}

function findingLines(
  { severity, topic, node, text, fix, remedies }: Finding,
  { width, paint }: Screen,
): readonly string[] {
  const about = node === undefined ? topic : `${topic} on ${node}`;
  const [first = '', ...more] = wrap(safeText(`${about}: ${text}`), width - 9);
  return [
    `${paint(moods[severity], severity.padEnd(7))}  ${first}`,
    ...more.map((line) => `         ${line}`),
    ...(remedies === undefined
      ? wrapRemedy(safeText(fix), width - 11).map((line) => paint('strong', `           ${line}`))
      : remedyLines(remedies, width - 9).map((line) => `         ${line}`)),
  ];
}

const head = ['NODE', 'CLOCK', 'FSYNC', 'AT WORST', 'FREE', 'WOKEN LATE', 'LOAD', 'VERSION'];

function measured({ node, checkUp, clock }: ExaminedHost): Row {
  const { disk, processor, program } = checkUp;
  const gb = (disk.freeMb / 1024).toFixed(1);
  return [
    node,
    clock === undefined ? 'here' : clockText(clock.aheadMs, clock.uncertainMs),
    msText(disk.fsyncMedianMs),
    msText(disk.fsyncMaxMs),
    `${gb} GB`,
    msText(processor.lateMaxMs),
    processor.load.toFixed(1),
    program,
  ];
}

function msText(ms: number | undefined): string {
  return ms === undefined ? '-' : `${ms} ms`;
}

/** `+3 ±1 ms`, `-24 h` */
function clockText(aheadMs: number, uncertainMs: number): string {
  const sign = aheadMs > 0 ? '+' : '';
  if (Math.abs(aheadMs) >= 10_000) return `${sign || '-'}${clockDifferenceText(aheadMs)}`;
  return `${sign}${Math.round(aheadMs)} ±${Math.ceil(uncertainMs)} ms`;
}
