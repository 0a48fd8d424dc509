import { type CatalogCopy, namesTopic, nodesTopic } from '../agent/catalog-copy.ts';

/** The index of the answer to a path, which grows when that answer changes; undefined: clients cannot wait for it. */
export function watchedIndex(copy: CatalogCopy, path: string): (() => number) | undefined {
  if (path === '/v1/catalog/services') return () => copy.indexOfTopic(namesTopic);
  if (path === '/v1/catalog/nodes') return () => copy.indexOfTopic(nodesTopic);
  const [, kind, name = ''] = /^\/v1\/((?:catalog|health)\/[a-z-]+)\/(.+)$/s.exec(path) ?? [];
  switch (kind) {
    case 'catalog/service':
    case 'health/service':
    case 'health/checks':
      return () => copy.indexOf(name);
    case 'catalog/node':
    case 'catalog/node-services':
    case 'health/node':
      return () => copy.indexOfTopic(`node:${name}`);
    case 'health/state':
      return () => copy.index;
    default:
      return undefined;
  }
}
