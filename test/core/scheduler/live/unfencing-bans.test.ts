import { expect, test } from 'vitest';
import { schedule } from '../../../../src/core/scheduler/schedule.ts';
import type { FenceDevice } from '../../../../src/model/fencing/fencing.ts';
import { noFencing } from '../../../../src/model/fencing/fencing.ts';
import { unfencedMark } from '../../../../src/model/fencing/unfencing.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import type { Snapshot } from '../../../../src/model/plan.ts';
import { device } from '../../fencing/fence-world.ts';
import { primitiveConfig } from '../script.ts';
import { type Known, knownCluster } from './known-cluster.ts';

const names = ['alpha', 'bravo', 'charlie'];
const disks: FenceDevice = { ...device('disks', ...names.map(nodeId)), unfences: true };

/** `in`: nodes that the disks have let in. */
function cluster(known: Readonly<Record<string, Known>>, ...letIn: readonly string[]): Snapshot {
  const web = primitiveConfig('web', []);
  const resources = [
    primitiveConfig('db', []),
    { ...web, meta: { ...web.meta, needs: 'quorum' } } as const,
  ];
  const fencing = { ...noFencing, devices: [disks] };
  const snapshot = knownCluster({ resources, fencing }, known);
  const members = snapshot.status.members.map((member) => {
    const { name, value } = unfencedMark(disks, member.node);
    return letIn.includes(member.node) ? { ...member, attributes: { [name]: value } } : member;
  });
  return { ...snapshot, status: { ...snapshot.status, members } };
}

function places(snapshot: Snapshot): Readonly<Record<string, unknown>> {
  const { assignments } = schedule(snapshot);
  return Object.fromEntries(
    assignments.map(({ instance, node, reason }) => [instance, node ?? reason.rule]),
  );
}

const stopped = Object.fromEntries(
  names.flatMap((name) => ['db', 'web'].map((id) => [`${id}@${name}`, { stoppedBy: 0 }])),
);

test('what needs its storage starts where a device has let the node in; what does not, anywhere', () => {
  expect(places(cluster(stopped))).toEqual({ db: 'no-node', web: 'alpha' });
  expect(places(cluster(stopped, 'charlie'))).toMatchObject({ db: 'charlie' });
});

test('what runs stays while its device is asked again', () => {
  const known = { ...stopped, 'db@bravo': {} };
  expect(places(cluster(known, 'charlie'))).toMatchObject({ db: 'bravo' });
});
