/** Draws lines of a terminal, with the colours that holdfast uses, as an SVG. */
import { stripVTControlCharacters } from 'node:util';

const FONT_PX = 13;
const COLUMN_PX = 7.85;
const LINE_PX = 17;
const MARGIN_PX = 12;

const colours: Readonly<Record<string, string>> = { 31: '#ff7b72', 32: '#56d364', 33: '#e3b341' };
const colourCode = new RegExp(`${String.fromCharCode(27)}\\[(\\d+)m`);

export function terminalSvg(title: string, lines: readonly string[]): string {
  const columns = Math.max(...lines.map((line) => stripVTControlCharacters(line).length));
  const width = Math.ceil(columns * COLUMN_PX) + 2 * MARGIN_PX;
  const height = lines.length * LINE_PX + 2 * MARGIN_PX;
  const font = `font-family="ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace" font-size="${FONT_PX}"`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img">`,
    `<title>${escaped(title)}</title>`,
    `<rect width="${width}" height="${height}" rx="6" fill="#161b22"/>`,
    ...lines.map((line, i) => {
      const place = `x="${MARGIN_PX}" y="${MARGIN_PX + FONT_PX + i * LINE_PX}"`;
      return `<text ${place} ${font} fill="#e6edf3" xml:space="preserve">${spans(line)}</text>`;
    }),
    '</svg>\n',
  ].join('\n');
}

function spans(line: string): string {
  let colour = '';
  let emphasis = '';
  // The pieces are text and the number of a code, in turn.
  const drawn = line.split(colourCode).map((piece, i) => {
    if (i % 2 === 0) return piece && `<tspan${colour}${emphasis}>${escaped(piece)}</tspan>`;
    if (piece === '1') emphasis = ' font-weight="bold"';
    else if (piece === '2') emphasis = ' fill-opacity="0.65"';
    else if (piece === '22') emphasis = '';
    else colour = colours[piece] === undefined ? '' : ` fill="${colours[piece]}"`;
    return '';
  });
  return drawn.join('');
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
