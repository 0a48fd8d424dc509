import type { Paint } from '../../screen/paint.ts';
import { cut, safeText } from '../../screen/safe-text.ts';
import { endText, type ResultGroup } from '../run/node-result.ts';
import type { Progress } from '../run/run-on-nodes.ts';

/** The outputs of a command, each once, below the nodes that printed it. */
export function runLines(groups: readonly ResultGroup[], paint: Paint): readonly string[] {
  return groups.flatMap(({ nodes, end, text }, i) => {
    const trouble = endText(end);
    const names = paint('strong', nodes.join(', '));
    const how = trouble === undefined ? '' : `: ${paint('bad', safeText(trouble))}`;
    const lines = printable(text);
    const head = `${names}${how}${lines === '' && how === '' ? ': no output' : ''}`;
    return [...(i === 0 ? [] : ['']), head, ...(lines === '' ? [] : [lines])];
  });
}

/** The text without characters that a terminal interprets; of a line that was redrawn, only its last state. */
export function printable(text: string): string {
  return text
    .replaceAll('\r\n', '\n')
    .replace(/[^\n]*\r/g, '')
    .replace(/(?![\n\t])\p{C}/gu, '\u{fffd}')
    .trimEnd();
}

/** One line that fits a terminal: `3 of 32 nodes done; alpha: Unpacking nginx`. */
export function runProgress({ done, total, running }: Progress, width: number): string {
  const [latest] = [...running].filter(([, line]) => line !== '').toReversed();
  const names = [...running.keys()];
  const waits = names.length <= 3 ? names.join(', ') : `${names.length} nodes`;
  const rest = latest === undefined ? `running on ${waits}` : `${latest[0]}: ${latest[1]}`;
  return cut(safeText(`${done} of ${total} nodes done; ${rest}`), width - 1);
}
