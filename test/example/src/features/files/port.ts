import { access } from 'node:fs/promises';
import type { FeaturePort, Port } from '../../daemon/port.ts';
import { type FileConfig, fileProtocol } from './model.ts';

export const featurePort: FeaturePort = {
  open: ({ feed }): Port<readonly FileConfig[]> => ({
    protocol: fileProtocol,
    perform(files): void {
      void Promise.all(files.map(ifMissing)).then((ids) => feed(fileProtocol.answer(ids.flat())));
    },
  }),
};

async function ifMissing({ id, path }: FileConfig): Promise<readonly string[]> {
  try {
    await access(path);
    return [];
  } catch {
    return [id];
  }
}
