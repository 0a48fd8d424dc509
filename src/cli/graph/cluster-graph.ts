import type { StatusReport } from '../../api/requests.ts';
import { nodeViews } from '../../api/view/node-view.ts';
import { type ResourceState, resourceViews } from '../../api/view/resource-view.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { ResourceId } from '../../model/ids.ts';
import { primitivesOf, resourceById } from '../../model/resources/resources.ts';
import { type Relation, relationsOf } from '../../model/rules/relations.ts';

/** The cluster as boxes and arrows. */
export interface ClusterGraph {
  readonly title: string;
  /** The nodes, and at the end what runs nowhere. */
  readonly boxes: readonly GraphBox[];
  readonly arrows: readonly GraphArrow[];
}

export interface GraphBox {
  readonly name: string;
  readonly detail: string;
  readonly isWell: boolean;
  readonly items: readonly GraphItem[];
}

/** A resource on a node. */
export interface GraphItem {
  readonly key: string;
  readonly name: string;
  readonly detail: string;
  readonly state: ResourceState;
}

/** An arrow from the dependent resource to the other one. */
export interface GraphArrow {
  readonly from: string;
  readonly to: string;
  readonly kind: Relation['kind'];
  readonly text: string;
}

export function clusterGraph(status: StatusReport, config: ClusterConfig): ClusterGraph {
  const primitives = resourceViews(status).filter(({ kind }) => kind === 'primitive');
  const keyOf = (name: string, node: string): string => `${name} on ${node}`;
  const itemsOn = (node: string, isThere: (nodes: readonly string[]) => boolean): GraphItem[] =>
    primitives
      .filter(({ nodes }) => isThere(nodes))
      .map(({ name, agent = '', state, promoted }) => {
        const role = promoted.includes(node) ? 'promoted' : state;
        return { key: keyOf(name, node), name, detail: `${agent}, ${role}`, state };
      });
  const boxes = nodeViews(status).map(({ node, state, vote, links }): GraphBox => {
    const paths = links === undefined ? '' : `, links ${links.up}/${links.all}`;
    const items = itemsOn(node, (nodes) => nodes.includes(node));
    return { name: node, detail: `${state}, ${vote}${paths}`, isWell: state === 'online', items };
  });
  const idle = itemsOn('nowhere', (nodes) => nodes.length === 0);
  const nowhere = { name: 'nowhere', detail: 'runs on no node', isWell: false, items: idle };
  const all = idle.length === 0 ? boxes : [...boxes, nowhere];
  return { title: status.cluster, boxes: all, arrows: arrowsBetween(all, config) };
}

/** Groups and clones are no boxes of their own: an arrow to one leads to its last part, one from it begins at its first. */
function arrowsBetween(boxes: readonly GraphBox[], config: ClusterConfig): readonly GraphArrow[] {
  const partOf = (id: ResourceId, which: 0 | -1): string => {
    const resource = resourceById(config, id);
    return (resource === undefined ? undefined : primitivesOf(resource).at(which)?.id) ?? id;
  };
  const places = (name: string): readonly { readonly box: GraphBox; readonly key: string }[] =>
    boxes.flatMap((box) =>
      box.items.filter((item) => item.name === name).map(({ key }) => ({ box, key })),
    );
  return relationsOf(config).flatMap(({ dependent, primary, kind, text }) => {
    const to = places(partOf(primary, -1));
    return places(partOf(dependent, 0)).flatMap(({ box, key }) => {
      // Of copies the one on the same node counts.
      const near = to.find((place) => place.box === box) ?? to[0];
      return near === undefined ? [] : [{ from: key, to: near.key, kind, text }];
    });
  });
}
