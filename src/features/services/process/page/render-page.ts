import { createHash } from 'node:crypto';
import { problemsOf } from '../../../../api/problems.ts';
import { quorumState } from '../../../../api/quorum.ts';
import { spanText } from '../../../../model/text/duration.ts';
import { type Headline, headlineOf } from '../../../../screen/headline.ts';
import type { Mood } from '../../../../screen/paint.ts';
import { failoverText } from '../../../../screen/status-screen.ts';
import { coordinationText } from '../../../coordination/problems.ts';
import type { CatalogView } from '../catalog-view.ts';
import { nodeSection, pathSection, resourceSection } from './cluster-sections.ts';
import type { ClusterAnswer, ClusterView } from './cluster-view.ts';
import { eventSection, failoverSection } from './history-sections.ts';
import { Html, html } from './html.ts';
import { featureSections, noteSection, notice, problemSection, timeHtml } from './page-parts.ts';
import { pageStyle } from './page-style.ts';
import { refreshScript } from './refresh-script.ts';
import { serviceSection } from './service-section.ts';

/** An answer of this age is old: a page that is open gets a new one every few seconds. */
const OLD_MS = 5000;

function hashOf(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
}

/** Only the style and the script of this page may run, and nothing may be loaded from elsewhere. */
export const pageHeaders: Readonly<Record<string, string>> = {
  'content-type': 'text/html; charset=utf-8',
  'cache-control': 'no-store',
  'content-security-policy': [
    `default-src 'none'; style-src ${hashOf(pageStyle)}; script-src ${hashOf(refreshScript)}`,
    "connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  ].join('; '),
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

/** The whole document: first what is wrong and the command that helps, then the rest. */
export function pageText(view: ClusterView, catalog: CatalogView): string {
  const { answer } = view;
  if (answer === undefined) return documentText('no data', 'bad', withoutAnswer(view));
  const urgent = problemsOf(answer.status).filter(({ severity }) => severity !== 'note').length;
  const isOld = view.failure !== undefined || view.ageMs >= OLD_MS;
  const present = headlineOf(answer.status, urgent);
  const headline = isOld ? ({ ...present, state: 'old data', mood: 'bad' } as const) : present;
  return documentText(`${answer.status.cluster}: ${headline.state}`, headline.mood, [
    headerHtml(answer, headline),
    isOld ? oldNotice(view, answer) : quorumNotice(answer),
    problemSection(answer.status),
    resourceSection(answer.status),
    nodeSection(answer.status),
    serviceSection(catalog),
    ...featureSections(answer.status),
    pathSection(answer),
    failoverSection(answer),
    eventSection(answer),
    noteSection(answer.status),
    footerHtml(answer),
  ]);
}

function headerHtml({ status }: ClusterAnswer, { state, mood, rest }: Headline): Html {
  return html`<header>
<h1>${status.cluster}</h1>
<p class="state ${mood}" role="status">${state}</p>
<p class="dim">${rest}; as ${status.self} sees it at ${timeHtml(status.wallMs, 'time')}</p>
<noscript><a href="/">Reload</a></noscript>
</header>
`;
}

function oldNotice({ ageMs, failure }: ClusterView, { status }: ClusterAnswer): Html {
  const why = failure ?? 'it is busy or stopped';
  const text = `Old data: the agent of ${status.self} last answered ${spanText(ageMs)} ago (${why}). Services may run elsewhere by now.`;
  return notice(text, `on ${status.self}: systemctl status holdfast`);
}

function quorumNotice({ status }: ClusterAnswer): Html | undefined {
  if (quorumState(status) !== 'lost') return undefined;
  const text = `No quorum: ${status.self} shows what it knew last. The other nodes may have decided differently; look at the page of another node as well.`;
  return notice(text, undefined);
}

function withoutAnswer({ failure }: ClusterView): Html {
  const text = `No data: the agent of this node does not answer${failure === undefined ? '' : ` (${failure})`}.`;
  return html`<header><h1>holdfast</h1></header>
${notice(text, 'systemctl status holdfast')}`;
}

function footerHtml({ status }: ClusterAnswer): Html {
  const service = coordinationText(status);
  const lines = [failoverText(status), ...(service === undefined ? [] : [service])];
  return html`<footer class="dim">
${lines.map((line) => html`<p>${line}</p>\n`)}<p>holdfast ${status.version} on ${status.self}</p>
</footer>
`;
}

const iconColours: Readonly<Record<Mood, string>> = {
  good: '1a7f4b',
  warn: 'b26a00',
  bad: 'c62828',
  dim: '777777',
  strong: '777777',
};

/** The tab of the browser shows the state as well. */
function documentText(
  title: string,
  mood: Mood,
  content: Html | readonly (Html | undefined)[],
): string {
  const circle = `<circle cx="8" cy="8" r="7" fill="#${iconColours[mood]}"/>`;
  const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16">${circle}</svg>`;
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<title>${title}</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:image/svg+xml,${encodeURIComponent(icon)}">
<style>${new Html(pageStyle)}</style>
</head>
<body>
<p id="offline" class="notice" role="alert" hidden></p>
<main>
${content}</main>
<script>${new Html(refreshScript)}</script>
</body>
</html>
`.text;
}
