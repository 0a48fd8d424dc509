import type { CatalogView } from '../catalog-view.ts';
import type { HttpAnswer, HttpPart } from '../http/call.ts';
import { type AgentClient, ClusterWatch } from './cluster-view.ts';

/** The status page at `/`. For `client` the role `view` is enough. */
export function pagePart(client: AgentClient, catalog: CatalogView): HttpPart {
  const watch = new ClusterWatch(client);
  return ({ method, path }) => {
    if (path !== '/') return undefined;
    if (method !== 'GET' && method !== 'HEAD') return Promise.resolve(notAllowed);
    return answer(watch, catalog);
  };
}

const notAllowed: HttpAnswer = {
  status: 405,
  headers: { allow: 'GET, HEAD', 'content-type': 'text/plain; charset=utf-8' },
  body: 'this page is read-only\n',
};

async function answer(watch: ClusterWatch, catalog: CatalogView): Promise<HttpAnswer> {
  // Loaded when needed: most of the time the page is not open.
  const [{ pageText, pageHeaders }, view] = await Promise.all([
    import('./render-page.ts'),
    watch.look(),
  ]);
  return { status: 200, headers: pageHeaders, body: pageText(view, catalog) };
}
