import { featureStatuses } from '../../../../api/feature-status.ts';
import { problemsOf } from '../../../../api/problems.ts';
import type { StatusReport } from '../../../../api/requests.ts';
import type { StatusProblem } from '../../../../api/status-problem.ts';
import { counted } from '../../../../model/reason-text.ts';
import type { Cell, Table } from '../../../../screen/table.ts';
import { type Html, type HtmlPart, html } from './html.ts';

/** What must be read before anything else. `next`: the command that helps. */
export function notice(text: string, next: string | undefined): Html {
  return html`<div class="notice"><p>${text}</p>${next === undefined ? undefined : command(next)}</div>
`;
}

export function section(id: string, title: string, content: HtmlPart): Html {
  return html`<section id="${id}" aria-labelledby="${id}-title">
<h2 id="${id}-title">${title}</h2>
${content}</section>
`;
}

function command(text: string): Html {
  return html`<p><code>${text}</code></p>`;
}

/** The problems, in the words of `holdfast status`, worst first. */
export function problemSection(status: StatusReport): Html | undefined {
  const urgent = problemsOf(status).filter(({ severity }) => severity !== 'note');
  return urgent.length === 0 ? undefined : section('problems', 'Problems', problemList(urgent));
}

export function noteSection(status: StatusReport): Html | undefined {
  const notes = problemsOf(status).filter(({ severity }) => severity === 'note');
  if (notes.length === 0) return undefined;
  return section(
    'notes',
    'Notes',
    html`<details>
<summary>${counted(notes.length, 'note', 'notes')}</summary>
${problemList(notes)}</details>
`,
  );
}

export function featureSections(status: StatusReport): readonly Html[] {
  return featureStatuses
    .flatMap((feature) => feature.pageSection?.(status) ?? [])
    .map(({ id, title, label, table }) => section(id, title, tableHtml(table, label, [])));
}

function problemList(problems: readonly StatusProblem[]): Html {
  return html`<ul class="problems">
${problems.map(problemHtml)}</ul>
`;
}

function problemHtml({ severity, text, next, remedies = [] }: StatusProblem): Html {
  const ways = remedies.map((way) => html`<p>${way.text}:</p>${command(way.command)}`);
  return html`<li class="${severity}"><p>${text}</p>${next === undefined || ways.length > 0 ? undefined : command(next)}${ways}</li>
`;
}

/** `narrow`: columns that small screens do without. */
export function tableHtml({ head, rows }: Table, caption: string, narrow: readonly string[]): Html {
  const isWide = (i: number): boolean => narrow.includes(head[i] ?? '');
  const title = (text: string): string => text.slice(0, 1) + text.slice(1).toLowerCase();
  const heads = head.map((text, i) => html`<th scope="col"${wide(isWide(i))}>${title(text)}</th>`);
  const body = rows.map(
    (row) => html`<tr>${row.map((cell, i) => cellHtml(cell, i === 0, isWide(i)))}</tr>
`,
  );
  return html`<table>
<caption>${caption}</caption>
<thead><tr>${heads}</tr></thead>
<tbody>
${body}</tbody>
</table>
`;
}

function wide(isWide: boolean): Html | undefined {
  return isWide ? html` class="wide"` : undefined;
}

/** Longer texts may go on in the next line. */
const SHORT = 12;

function cellHtml(cell: Cell | string, isFirst: boolean, isWide: boolean): Html {
  const { text, mood } = typeof cell === 'string' ? { text: cell, mood: undefined } : cell;
  // Spaces at the beginning show what a resource belongs to; HTML would drop them.
  const shown = text.replace(/^ +/, (spaces) => '\u{a0}'.repeat(spaces.length));
  const content = mood === undefined ? shown : html`<span class="${mood}">${shown}</span>`;
  if (isFirst) return html`<th scope="row">${content}</th>`;
  const kinds = [isWide ? 'wide' : '', text.length <= SHORT ? 'short' : ''].filter(Boolean);
  return kinds.length === 0
    ? html`<td>${content}</td>`
    : html`<td class="${kinds.join(' ')}">${content}</td>`;
}

/** A moment in UTC, as all lists of the past have it. */
export function timeHtml(ms: number, parts: 'time' | 'date and time'): Html {
  const date = new Date(ms);
  if (Number.isNaN(date.getTime())) return html`${ms}`;
  const iso = date.toISOString();
  const [day, time = ''] = iso.split('T');
  const clock = time.slice(0, 8);
  return html`<time datetime="${iso}">${parts === 'time' ? `${clock} UTC` : `${day} ${clock}`}</time>`;
}
