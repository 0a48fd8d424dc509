import { endText } from '../../../base/program-end.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { NodeId } from '../../../model/ids.ts';
import { runProgram } from '../../../runtime/for-commands/run-program.ts';

/** What the kernel says about a resource on this node. */
export interface DrbdState {
  /** All volumes here have the current data, or reach it on purpose without a disk. */
  readonly isCurrent: boolean;
  /** The nodes among the peers that are connected and have the current data. Undefined: all peers do. */
  readonly peers: readonly NodeId[] | undefined;
}

type Fields = ReadonlyMap<string, string>;

export async function askDrbd(drbd: string, nodes: readonly NodeId[]): Promise<DrbdState> {
  const end = await runProgram(['drbdsetup', 'events2', '--now', drbd], { timeoutMs: 20_000 });
  if (end.exitCode === 0) return drbdStateIn(end.stdout, drbd, nodes);
  const message = `the state of ${drbd} is unknown: ${endText(end)}`;
  // Like an agent that does not answer, this is worth another try.
  if (end.kind === 'timed-out') throw new ClusterError('timeout', message);
  throw new UserError('unavailable', message, `drbdadm status ${drbd}`);
}

/** Reads the output of `drbdsetup events2 --now`. DRBD 9 names each peer after its host; 8.4 has a single one. */
export function drbdStateIn(output: string, drbd: string, nodes: readonly NodeId[]): DrbdState {
  const objects = (kind: string): readonly Fields[] =>
    output
      .split('\n')
      .map((line) => line.trim().split(/\s+/))
      .filter(([event, object]) => event === 'exists' && object === kind)
      .map((words) => new Map(words.map(fieldOf)))
      .filter((fields) => fields.get('name') === drbd);
  const devices = objects('device');
  const peerDevices = objects('peer-device');
  const isUpToDate = (fields: Fields, side: '' | 'peer-'): boolean =>
    fields.get(`${side}disk`) === 'UpToDate';
  const isClient = (fields: Fields, side: '' | 'peer-'): boolean =>
    fields.get(`${side}disk`) === 'Diskless' && fields.get(`${side}client`) === 'yes';
  const hasData = (device: Fields): boolean =>
    isUpToDate(device, '') ||
    (isClient(device, '') &&
      peerDevices.some(
        (it) => it.get('volume') === device.get('volume') && isUpToDate(it, 'peer-'),
      ));
  const names = new Set([...objects('connection'), ...peerDevices].map(hostOf));
  const current = [...names].filter((name) => {
    const own = peerDevices.filter((fields) => hostOf(fields) === name);
    const good = own.filter((fields) => isUpToDate(fields, 'peer-') || isClient(fields, 'peer-'));
    return good.length > 0 && good.length === devices.length;
  });
  const isAll = names.size > 0 && current.length === names.size;
  return {
    isCurrent: devices.length > 0 && devices.every(hasData),
    peers: isAll ? undefined : nodes.filter((node) => current.some((host) => isHost(node, host))),
  };
}

function fieldOf(word: string): readonly [string, string] {
  const [key = '', ...value] = word.split(':');
  return [key, value.join(':')];
}

function hostOf(fields: Fields): string {
  return fields.get('conn-name')?.toLowerCase() ?? '';
}

function isHost(node: NodeId, host: string): boolean {
  return `${host}.`.startsWith(`${node.toLowerCase()}.`);
}
