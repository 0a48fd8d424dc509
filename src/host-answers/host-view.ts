import type { ApiRequest, ApiResponse } from '../api/requests.ts';
import type { ClusterConfig } from '../model/config.ts';
import type { InstanceId, NodeId } from '../model/ids.ts';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import type { ClusterStatus, MemberAddress } from '../model/status.ts';

/** The knowledge of the agent of a host, for questions about the host. */
export interface HostView {
  readonly self: NodeId;
  readonly version: string;
  readonly directories: NodeDirectories;
  readonly links: readonly MemberAddress[];
  /** The main process of the node; undefined where it is not known. */
  readonly heartPid: number | undefined;
  readonly config: () => ClusterConfig | undefined;
  readonly facts: () => ClusterStatus;
  /** Absent without an agent. */
  readonly processesOf?: (instance: InstanceId) => readonly number[];
  /** Asks the agent as a client would. */
  readonly ask: (request: ApiRequest) => Promise<ApiResponse>;
}
