import type { KnownCase } from './truth/wrong-screens.ts';

/** `npm run sim` counts these wrong screens apart from the failures (docs/dev/simulator.md#known-cases). */
export const knownCases: readonly KnownCase[] = [
  {
    seed: 260526869,
    profile: 'night',
    says: 'but .task-dump does not run on bravo',
    cause: 'not known',
  },
  {
    seed: 270104003,
    profile: 'night',
    says: 'timeline web: down for',
    cause:
      'with --nodes 2: a new agent that is alone does not record that a service died before its start',
  },
  {
    seed: 270210002,
    profile: 'night',
    says: 'but db runs on alpha',
    cause: 'the report of a restart waits for a slow disk, whose node is not yet marked as behind',
  },
  {
    seed: 270210076,
    profile: 'night',
    says: 'but db runs on alpha',
    cause: 'a fence device has reported a false success, and db is kept without a lease',
  },
  {
    seed: 270220017,
    profile: 'night',
    says: 'timeline vip: down for',
    cause:
      'with --nodes 2: the end of a time alone is recorded after its slowest stop, and the address left earlier',
  },
  {
    seed: 270201294,
    profile: 'storm',
    says: 'but web does not run on bravo',
    cause: 'while its log is being repaired, a node lists copies from before its boot',
  },
  {
    seed: 270202128,
    profile: 'storm',
    says: 'but web does not run on alpha',
    cause:
      'just after its return, a node lists a start that the log has ordered while it was cut off',
  },
  {
    seed: 270202265,
    profile: 'storm',
    says: 'but app does not run on charlie',
    cause:
      'a slow disk delays the disarming on a node, and the log ignores its report under the former assignment',
  },
  {
    seed: 270212083,
    profile: 'night',
    says: 'but shop-10.0.0.101 runs on alpha',
    cause:
      'an address that has expired counts as failed until its restart, although the heart has set it again',
  },
  {
    seed: 270313105,
    profile: 'storm',
    says: 'cache does not run on bravo',
    cause:
      'a copy has died in maintenance, and its node shows it as running from a new join until the probe',
  },
];
