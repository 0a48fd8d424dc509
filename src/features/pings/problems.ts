import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem, type StatusProblem } from '../../api/status-problem.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { listText } from '../../model/reason-text.ts';
import type { Silence } from './model.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** The floating addresses that run, and do not answer other nodes. */
    readonly silentAddresses?: readonly SilentAddress[];
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly pings: PingProblemCode;
  }
}

interface SilentAddress {
  readonly resource: ResourceId;
  readonly address: string;
  readonly holder: NodeId;
  readonly observers: readonly NodeId[];
  readonly cause: Silence;
}

type PingProblemCode = 'address-silent';

export const featureStatus: FeatureStatus<PingProblemCode> = {
  problems: ({ silentAddresses = [] }) => silentAddresses.map(problemOf),
  meanings: {
    'address-silent':
      'a node has a floating address, and other nodes get no answer from it. Nothing is moved for that.',
  },
};

function problemOf({ resource, address, holder, observers, cause }: SilentAddress): StatusProblem {
  const lookups = address.includes(':') ? 'neighbour solicitations' : 'ARP requests';
  const [question, suspect] =
    cause === 'no-ping' ? ['pings', 'firewall'] : [lookups, 'firewall and the switch port'];
  const text = `${address} of ${resource} is on ${holder}, and does not answer ${question} from ${listText(observers)}: check the ${suspect} of ${holder}`;
  const move = { text: 'to try another node', command: `holdfast resource move ${resource}` };
  const accept = {
    text: 'if that is intended',
    command: `holdfast resource set ${resource} health=off`,
  };
  return {
    ...problem('warning', 'address-silent', resource, text, move.command),
    remedies: [move, accept],
  };
}
