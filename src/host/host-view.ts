import type { ApiRequest, ApiResponse } from '../api/requests.ts';
import type { PartEnd } from '../features/tasks/model.ts';
import type { ClusterConfig } from '../model/config.ts';
import type { NodeId, ResourceId } from '../model/ids.ts';
import type { NodeDirectories } from '../model/node-directories.ts';
import type { ClusterStatus, MemberAddress } from '../model/status.ts';

/** What runs of tasks on this host have left. */
export interface TaskOutputs {
  /** What a run, or one part of it, has printed; undefined: nothing is known of it. */
  output(task: ResourceId, run: number, part?: number): Promise<string | undefined>;
  /** The parts of a run that failed here. */
  failures(task: ResourceId, run: number): Promise<readonly PartEnd[]>;
}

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
  readonly tasks: TaskOutputs;
  /** Asks the agent as a client would. */
  readonly ask: (request: ApiRequest) => Promise<ApiResponse>;
}
