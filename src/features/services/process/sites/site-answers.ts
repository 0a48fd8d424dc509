import { BlockingReads } from '../consul/blocking-reads.ts';
import { catalogRoutes } from '../consul/catalog-routes.ts';
import type { ReadContext } from '../consul/context.ts';
import { healthRoutes } from '../consul/health-routes.ts';
import { routed } from '../consul/routes.ts';
import { Rows } from '../consul/rows.ts';
import type { HttpPart } from '../http/call.ts';
import type { OtherSite } from './other-sites.ts';

/** Consul's API for the services of another site. */
export interface SiteAnswers {
  readonly context: ReadContext;
  readonly part: HttpPart;
}

const made = new WeakMap<OtherSite, SiteAnswers>();

export function answersOf(site: OtherSite): SiteAnswers {
  const answers = made.get(site) ?? makeAnswers(site);
  made.set(site, answers);
  return answers;
}

function makeAnswers({ name, copy }: OtherSite): SiteAnswers {
  const confirm = (): Promise<void> =>
    Promise.reject(new Error(`this site has only a copy of the services of ${name}`));
  const context: ReadContext = {
    copy,
    reads: new BlockingReads(copy, { confirm }),
    rows: new Rows(copy),
    order: (instances) => instances,
  };
  return { context, part: routed([...catalogRoutes(context), ...healthRoutes(context)]) };
}
