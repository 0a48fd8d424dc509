import type { ClusterGraph, GraphBox } from './cluster-graph.ts';
import { arrowColours, boxColours, stateColours } from './graph-colours.ts';

const box = { width: 210, gap: 30, head: 48 } as const;
const item = { height: 42, gap: 22, margin: 14 } as const;
const pageMargin = 20;
/** The width of a letter of a wide font at 12 px: the one that shows the picture is not known. */
const letterWidth = 7;

interface Place {
  readonly x: number;
  readonly y: number;
}

/** The same picture where Graphviz is missing: a column for each node, its resources below each other. */
export function plainSvg({ title, boxes, arrows }: ClusterGraph): string {
  const rows = Math.max(1, ...boxes.map(({ items }) => items.length));
  const height = box.head + rows * (item.height + item.gap);
  const places = new Map<string, Place>();
  const drawn = boxes.map((each, i) => {
    const x = pageMargin + i * (box.width + box.gap);
    return drawBox(each, x, height, places);
  });
  const lines = arrows.flatMap(({ from, to, kind, text }) => {
    const start = places.get(from);
    const end = places.get(to);
    if (start === undefined || end === undefined) return [];
    const dash = kind === 'needs' ? '' : ' stroke-dasharray="5 4"';
    const colour = arrowColours[kind];
    return [
      `<path d="${pathBetween(start, end)}" fill="none" stroke="${colour}"${dash} marker-end="url(#tip)"><title>${escaped(text)}</title></path>`,
    ];
  });
  const width = 2 * pageMargin + boxes.length * (box.width + box.gap) - box.gap;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height + 2 * pageMargin}" font-family="sans-serif" font-size="12">`,
    `<title>${escaped(title)}</title>`,
    '<defs><marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto"><path d="M0 0L8 4L0 8z"/></marker></defs>',
    '<rect width="100%" height="100%" fill="white"/>',
    ...drawn.flat(),
    ...lines,
    '</svg>',
    '',
  ].join('\n');
}

function drawBox(
  { name, detail, isWell, items }: GraphBox,
  x: number,
  height: number,
  places: Map<string, Place>,
): readonly string[] {
  const colour = isWell ? boxColours.well : boxColours.unwell;
  const parts = items.flatMap(({ key, name: label, detail: about, state }, row) => {
    const y = pageMargin + box.head + row * (item.height + item.gap);
    places.set(key, { x, y });
    const left = x + item.margin;
    const width = box.width - 2 * item.margin;
    return [
      `<rect x="${left}" y="${y}" width="${width}" height="${item.height}" rx="6" fill="${stateColours[state]}" stroke="#666"/>`,
      textAt(x, y + 17, label, true),
      textAt(x, y + 33, about, false),
    ];
  });
  return [
    `<rect x="${x}" y="${pageMargin}" width="${box.width}" height="${height}" rx="10" fill="none" stroke="${colour}" stroke-width="2"/>`,
    textAt(x, pageMargin + 19, name, true),
    textAt(x, pageMargin + 36, detail, false),
    ...parts,
  ];
}

function textAt(x: number, y: number, text: string, isStrong: boolean): string {
  const style = isStrong ? ' style="font:bold 12px sans-serif"' : '';
  const shown = text.length > 32 ? `${text.slice(0, 31)}…` : text;
  const room = box.width - 2 * item.margin - 8;
  const squeezed =
    shown.length * letterWidth > room
      ? ` textLength="${room}" lengthAdjust="spacingAndGlyphs"`
      : '';
  return `<text x="${x + box.width / 2}" y="${y}" text-anchor="middle"${style}${squeezed}>${escaped(shown)}</text>`;
}

/** Within a column from edge to edge, or past what lies between; else from side to side. */
function pathBetween(from: Place, to: Place): string {
  const middle = item.height / 2;
  if (from.x === to.x) {
    const isNext = Math.abs(from.y - to.y) === item.height + item.gap;
    if (isNext) {
      const isUp = to.y < from.y;
      const x = from.x + box.width / 2;
      return `M${x} ${isUp ? from.y : from.y + item.height}L${x} ${isUp ? to.y + item.height : to.y}`;
    }
    const side = from.x + box.width - item.margin;
    const start = from.y + middle;
    const end = to.y + middle;
    return `M${side} ${start}C${side + 30} ${start} ${side + 30} ${end} ${side} ${end}`;
  }
  const isLeft = to.x < from.x;
  const startX = isLeft ? from.x + item.margin : from.x + box.width - item.margin;
  const endX = isLeft ? to.x + box.width - item.margin : to.x + item.margin;
  const start = from.y + middle;
  const end = to.y + middle;
  if (Math.abs(from.x - to.x) === box.width + box.gap) return `M${startX} ${start}L${endX} ${end}`;
  // Passes above the items of the columns between.
  const lane = Math.min(start, end) - 2 * item.height;
  const bend = isLeft ? -box.gap : box.gap;
  return `M${startX} ${start}C${startX + bend} ${lane} ${endX - bend} ${lane} ${endX} ${end}`;
}

/** Names of strangers stay text, and control characters are not allowed in XML at all. */
function escaped(text: string): string {
  return text
    .replaceAll(/\p{C}/gu, '\u{fffd}')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
}
