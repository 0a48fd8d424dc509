import type { NodeContext } from './context.ts';
import { featureNodes, type Watched } from './feature-node.ts';

const topics: readonly Watched[] = [
  { topic: 'events', versionOf: ({ lastEvent }) => lastEvent },
  { topic: 'sections', versionOf: ({ sections }) => sections.changed },
  ...featureNodes.flatMap(({ watched }) => watched ?? []),
];

/** Reports the changes of the applied state for which clients can wait. */
export class TopicWatch {
  readonly #seen = topics.map((watched) => ({ watched, version: 0 }));

  look(context: NodeContext): void {
    for (const seen of this.#seen) {
      const version = seen.watched.versionOf(context.state);
      if (version !== seen.version) context.emit({ kind: 'changed', topic: seen.watched.topic });
      seen.version = version;
    }
  }
}
