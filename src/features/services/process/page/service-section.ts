import { isIP } from 'node:net';
import { spanText } from '../../../../model/text/duration.ts';
import type { Mood } from '../../../../screen/paint.ts';
import { cut } from '../../../../screen/safe-text.ts';
import type { ServiceInstance, ServiceStatus } from '../../model/catalog.ts';
import type { CatalogView } from '../catalog-view.ts';
import { type Html, html } from './html.ts';
import { section } from './page-parts.ts';

const SERVICES_MAX = 100;
/** The instances that are shown of one service, those in trouble first. */
const INSTANCES_MAX = 8;
const OLD_MS = 5000;
/** A check may print a lot. */
const OUTPUT_MAX = 200;

const moods: Readonly<Record<ServiceStatus, Mood>> = {
  passing: 'good',
  warning: 'warn',
  critical: 'bad',
};
const order: Readonly<Record<ServiceStatus, number>> = { critical: 0, warning: 1, passing: 2 };

/** The services that clients find, with the instances that they get. */
export function serviceSection({ catalog, ageMs }: CatalogView): Html | undefined {
  if (catalog === undefined || catalog.instances.length === 0) return undefined;
  const services = Map.groupBy(catalog.instances, ({ service }) => service);
  const rows = [...services]
    .slice(0, SERVICES_MAX)
    .map(([name, instances]) => serviceRow(name, instances));
  const more = services.size - SERVICES_MAX;
  const old = html`<p class="warn">This list is ${spanText(ageMs)} old.</p>\n`;
  return section('services', 'Services', [
    ageMs >= OLD_MS ? old : undefined,
    html`<table class="lines">
<caption>Services and their instances</caption>
<thead><tr><th scope="col">Service</th><th scope="col">Passing</th><th scope="col">Instances</th></tr></thead>
<tbody>
${rows}</tbody>
</table>
`,
    more <= 0
      ? undefined
      : html`<p class="dim">and ${more} more services: <code>holdfast service list</code></p>\n`,
  ]);
}

function serviceRow(name: string, instances: readonly ServiceInstance[]): Html {
  const passing = instances.filter(({ status }) => status === 'passing').length;
  const mood: Mood = passing === instances.length ? 'good' : passing === 0 ? 'bad' : 'warn';
  const worstFirst = instances.toSorted((a, b) => order[a.status] - order[b.status]);
  const shown = worstFirst.slice(0, INSTANCES_MAX).map(instanceHtml);
  const more = instances.length - INSTANCES_MAX;
  const rest = more <= 0 ? undefined : html`<li class="dim">and ${more} more</li>`;
  return html`<tr><th scope="row">${name}</th><td class="short"><span class="${mood}">${passing} of ${instances.length}</span></td><td><ul>${shown}${rest}</ul></td></tr>
`;
}

function instanceHtml({ address, port, node, status, checks }: ServiceInstance): Html {
  const host = isIP(address) === 6 ? `[${address}]` : address;
  const where = port === 0 ? address : `${host}:${port}`;
  const place = node === undefined ? undefined : ` on ${node}`;
  const failed = checks.filter((check) => check.status !== 'passing');
  const why = failed.map(({ name, output }) => (output === '' ? name : `${name}: ${output}`));
  const text =
    status === 'passing' ? undefined : ` ${cut([status, ...why].join('; '), OUTPUT_MAX)}`;
  return html`<li><span class="${moods[status]}">${where}</span>${place}${text}</li>`;
}
