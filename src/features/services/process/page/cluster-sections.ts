import type { LinkReport, StatusReport } from '../../../../api/requests.ts';
import { type ResourceView, resourceViews } from '../../../../api/view/resource-view.ts';
import { sortedTexts } from '../../../../base/order.ts';
import {
  brokenRow,
  missingTexts,
  nodesWithPaths,
  otherPaths,
} from '../../../../screen/broken-paths.ts';
import { nodeTable, noResources, resourceTable } from '../../../../screen/status-screen.ts';
import type { Row } from '../../../../screen/table.ts';
import type { ClusterAnswer } from './cluster-view.ts';
import { type Html, html } from './html.ts';
import { section, tableHtml } from './page-parts.ts';

/** A longer list hides what matters, and is slow on a phone. */
const ROWS_MAX = 200;

/** Where everything runs. Of very many resources only those that do not run as they should. */
export function resourceSection(status: StatusReport): Html {
  const views = resourceViews(status);
  if (views.length === 0) {
    return section('resources', 'Resources', html`<p class="dim">${noResources}</p>\n`);
  }
  const isOdd = ({ state, stoppedByWish, lacksPrimary }: ResourceView): boolean =>
    lacksPrimary === true || (state !== 'running' && !(state === 'stopped' && stoppedByWish));
  const shown = views.length <= ROWS_MAX ? views : views.filter(isOdd).slice(0, ROWS_MAX);
  const table = tableHtml(resourceTable(status, shown), 'Where the resources run', ['KIND']);
  return section('resources', 'Resources', [
    shown.length === 0 ? undefined : table,
    moreHtml(views.length - shown.length, 'resources', 'holdfast resource list'),
  ]);
}

function moreHtml(count: number, what: string, command: string): Html | undefined {
  if (count <= 0) return undefined;
  return html`<p class="dim">and ${count} more ${what}: <code>${command}</code></p>\n`;
}

export function nodeSection(status: StatusReport): Html {
  const { head, rows } = nodeTable(status);
  const shown = { head, rows: rows.slice(0, ROWS_MAX) };
  return section('nodes', 'Nodes', [
    tableHtml(shown, 'State of the nodes', ['VOTE', 'LINKS']),
    moreHtml(rows.length - ROWS_MAX, 'nodes', 'holdfast node list'),
  ]);
}

/** Each network in one line, then the paths that are down. */
export function pathSection({ status, links }: ClusterAnswer): Html | undefined {
  const all = links.flatMap((node) => node.links);
  const names = sortedTexts(new Set(all.map(({ link }) => link)));
  if (names.length === 0) return undefined;
  const networks = {
    head: ['PATH', 'UP', 'ROUND TRIP', 'LOSS'],
    rows: names.map((name) =>
      networkRow(
        name,
        all.filter(({ link }) => link === name),
      ),
    ),
  };
  // An empty name: the paths of this node are listed as well.
  const found = otherPaths('', links, nodesWithPaths(status));
  const broken = found.broken.slice(0, ROWS_MAX).map(brokenRow);
  const head = ['DOWN BETWEEN', 'PATH', 'FOR', 'HEARD'];
  return section('paths', 'Paths', [
    broken.length === 0 ? undefined : tableHtml({ head, rows: broken }, 'Paths that are down', []),
    tableHtml(networks, 'Networks between the nodes', []),
    missingTexts(found).map((text) => html`<p class="dim">${text}</p>\n`),
  ]);
}

/** Each path counts once for each node that reports it. */
function networkRow(name: string, links: readonly LinkReport[]): Row {
  const up = links.filter((link) => link.up);
  const times = up.flatMap(({ rttMs }) => (rttMs === undefined ? [] : [rttMs]));
  const range = [Math.min(...times), Math.max(...times)].map((ms) => ms.toFixed(1));
  const loss = Math.max(0, ...up.map(({ lossPercent }) => lossPercent));
  return [
    name,
    {
      text: `${up.length} of ${links.length}`,
      mood: up.length === links.length ? 'good' : 'bad',
    },
    times.length === 0 ? '-' : `${[...new Set(range)].join(' to ')} ms`,
    { text: `${loss.toFixed(0)} %`, mood: loss >= 1 ? 'warn' : undefined },
  ];
}
