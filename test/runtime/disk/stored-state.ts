import { nodeId } from '../../../src/model/ids.ts';
import type { LogIdentity, StoredState } from '../../../src/runtime/disk/log-contract.ts';
import { type LogSettings, LogStore } from '../../../src/runtime/disk/log-store.ts';

export const identity: LogIdentity = {
  clusterUuid: 'c1b8b6a2-0000-4000-8000-000000000001',
  node: nodeId('alpha'),
};

/** Opens a log, and throws if a write fails. */
export function openLog(directory: string, settings: Partial<LogSettings> = {}): Promise<LogStore> {
  return LogStore.open({
    directory,
    identity,
    lockWaitMs: 0,
    onWritten: () => {},
    onRecovered: () => {},
    onTrouble: (error) => {
      throw error;
    },
    ...settings,
  });
}

/** Returns what a process finds that starts with this log. */
export async function storedState(
  directory: string,
  settings: Partial<LogSettings> = {},
): Promise<StoredState> {
  const store = await openLog(directory, settings);
  await store.close();
  return store.state;
}
