import { access } from 'node:fs/promises';
import type { FeaturePort, Port } from '../../daemon/port.ts';
import { type MarkerConfig, markerProtocol } from './model.ts';

export const featurePort: FeaturePort = {
  open: ({ feed }): Port<readonly MarkerConfig[]> => ({
    protocol: markerProtocol,
    perform(markers): void {
      void Promise.all(markers.map(ifMissing)).then((ids) =>
        feed(markerProtocol.answer(ids.flat())),
      );
    },
  }),
};

async function ifMissing({ id, path }: MarkerConfig): Promise<readonly string[]> {
  try {
    await access(path);
    return [];
  } catch {
    return [id];
  }
}
