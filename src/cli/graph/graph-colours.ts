import type { ResourceState } from '../../api/view/resource-view.ts';
import type { GraphArrow } from './cluster-graph.ts';

export const stateColours: Readonly<Record<ResourceState, string>> = {
  running: '#d9ead3',
  starting: '#fff2cc',
  stopping: '#fff2cc',
  stopped: '#eeeeee',
  failed: '#f4cccc',
  blocked: '#f4cccc',
  unknown: '#fce5cd',
};

export const arrowColours: Readonly<Record<GraphArrow['kind'], string>> = {
  needs: '#333333',
  prefers: '#999999',
  avoids: '#cc0000',
};

export const boxColours = { well: '#6aa84f', unwell: '#cc0000' } as const;
