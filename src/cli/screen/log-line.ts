import { clockDifferenceText } from '../../model/text/duration.ts';
import type { Mood, Paint } from '../../screen/paint.ts';
import { safeText } from '../../screen/safe-text.ts';
import type { NodeLine } from '../logs/line-source.ts';

/** `2026-11-20T14:00:00.123Z  alpha  nginx: worker process 71 exited` */
export function logLine(line: NodeLine, nodeWidth: number, paint: Paint): string {
  const { atMs, node, source, text, priority } = line;
  const time = paint('dim', new Date(atMs).toISOString());
  // Lines of the node itself begin with its part: `agent: …`.
  const words = safeText(source === 'holdfast' ? text : `${source}: ${text}`);
  const mood: Mood | undefined = priority <= 3 ? 'bad' : priority === 4 ? 'warn' : undefined;
  const shown = mood === undefined ? words : paint(mood, words);
  return `${time}  ${node.padEnd(nodeWidth)}  ${shown}`;
}

/** `trouble` undefined: the node is there again. */
export function awayText(node: string, trouble: string | undefined): string {
  if (trouble === undefined) return `${node} answers again`;
  return safeText(`no log lines from ${node}: ${trouble}`);
}

export function clockText(node: string, aheadMs: number): string {
  const side = aheadMs > 0 ? 'ahead' : 'behind';
  return `the clock of ${node} is ${clockDifferenceText(aheadMs)} ${side}: its lines are shown with the time of this host`;
}
