import { hostname } from 'node:os';
import { apiError } from '../api/api-error.ts';
import type { ApiRequest, ApiResponse } from '../api/requests.ts';
import type { ClusterConfig } from '../model/config.ts';
import { nodeId } from '../model/ids.ts';
import { nodeDirectories } from '../model/nodes/node-directories.ts';
import type { ClusterStatus } from '../model/status.ts';
import { VERSION } from '../model/version.ts';
import { loadNodeFile, type NodeFile } from '../runtime/identity/node-file.ts';
import type { HostView } from './host-view.ts';

/** The state in the log of a node, if it was read. */
export interface KnownState {
  readonly config: ClusterConfig | undefined;
  readonly source: string | undefined;
  readonly facts: ClusterStatus;
}

/** The knowledge about this host without an agent: its name by its own file, and the state in its log. */
export function ownView(known?: KnownState): HostView {
  const directories = nodeDirectories(process.env);
  const file = readNodeFile(directories);
  const nothing = { index: 0, members: [], instances: [], orders: [], failures: [] };
  return {
    self: file?.node ?? nodeId(hostname()),
    version: VERSION,
    directories,
    links: file?.links ?? [],
    heartPid: undefined,
    config: () => known?.config,
    facts: () => known?.facts ?? nothing,
    ask: ({ kind }) => Promise.resolve(answerFrom(kind, known)),
  };
}

function answerFrom(kind: ApiRequest['kind'], known: KnownState | undefined): ApiResponse {
  if (kind !== 'config' || known?.config === undefined) {
    return apiError('unavailable', 'no agent answers on this host');
  }
  return {
    kind: 'config',
    isCurrent: false,
    version: 0,
    config: known.config,
    source: known.source,
  };
}

function readNodeFile(directories: HostView['directories']): NodeFile | undefined {
  try {
    return loadNodeFile(directories);
  } catch {
    return undefined; // No node yet, or a file that the agent complains of itself.
  }
}
