import { addMs, instant } from '../../../src/base/instant.ts';
import { Lease } from '../../../src/core/membership/lease.ts';
import { Voter } from '../../../src/core/membership/voter.ts';
import { acting, type Bug, replaceMethod } from './bug.ts';

const longAgo = instant(-1_000_000_000);

/** Mistakes of the two sides of the lease: how it is counted (R1, R2), and what is granted (R3, R4, R8). */
export const leaseBugs: readonly Bug[] = [
  {
    name: 'ack-after-promise',
    rule: 'R4',
    what: 'a voter continues to ack an incarnation after its promise not to',
    seedsMax: 300,
    firstSeed: 77,
    nodes: 3,
    kinds: ['flapping', 'pair cut'],
    methods: () => [neverRefuse('promised')],
  },
  {
    name: 'lease-from-receipt',
    rule: 'R2',
    what: 'the lease counts from the receipt of the ack, not from the sending of the heartbeat',
    seedsMax: 25,
    firstSeed: 3,
    kinds: ['late, then cut'],
    methods: () => [
      replaceMethod(Lease, 'acked', (acked, [from, incarnation, sequence, sentAt, grantMs]) =>
        acked(from, incarnation, sequence, acting.now ?? sentAt, grantMs),
      ),
    ],
  },
  {
    name: 'learner-counts',
    rule: 'R2',
    what: 'a learner grants, and its ack counts as that of a voter',
    seedsMax: 8,
    nodes: 4,
    kinds: ['isolated', 'partition'],
    methods: () => [
      neverRefuse('not-voter'),
      replaceMethod(Lease, 'acked', (acked, [from, ...rest], { voters }) => {
        const other = voters.find((voter) => voter !== acting.self);
        acked(voters.includes(from) || other === undefined ? from : other, ...rest);
      }),
    ],
  },
  {
    name: 'lease-by-oneself',
    rule: 'R2',
    what: 'a voter counts itself as a majority',
    seedsMax: 8,
    kinds: ['isolated'],
    methods: () => [
      replaceMethod(Lease, 'adopt', (adopt, [configuration, voters]) => {
        const self = voters.filter((voter) => voter === acting.self);
        return adopt(configuration, self.length > 0 ? self : voters);
      }),
    ],
  },
  {
    name: 'shortest-grant',
    rule: 'R3',
    what: 'a voter respects the shortest D that it has granted, not the longest',
    seedsMax: 40,
    nodes: 3,
    kinds: ['late packets', 'isolated'],
    methods: () => [
      replaceMethod(Voter, 'granted', (granted, [to, incarnation, until]) => {
        const shortest = addMs(acting.now ?? until, 500);
        return granted(to, incarnation, shortest < until ? shortest : until);
      }),
    ],
  },
  {
    name: 'no-silence',
    rule: 'R4',
    what: 'a voter promises immediately, while its grant still runs',
    seedsMax: 8,
    nodes: 3,
    kinds: ['one way cut', 'mute'],
    methods: () => [
      replaceMethod(Voter, 'granted', (granted, [to, incarnation]) =>
        granted(to, incarnation, longAgo),
      ),
    ],
  },
  {
    name: 'promise-against-the-log',
    rule: 'R3',
    what: 'a voter acks an incarnation that is lost according to its applied log',
    seedsMax: 20,
    firstSeed: 29,
    nodes: 3,
    kinds: ['one way cut'],
    methods: () => [neverRefuse('lost', 'promised')],
  },
  {
    name: 'old-set-counts',
    rule: 'R14',
    what: 'a voter grants to a holder that counts by an older voter set',
    seedsMax: 200,
    firstSeed: 201,
    nodes: 4,
    kinds: ['voters change', 'pair cut', 'isolated', 'partition'],
    methods: () => [neverRefuse('newer-configuration', 'not-voter')],
  },
  {
    name: 'next-change-too-early',
    rule: 'R15',
    what: 'a voter reports that it has finished with a set while older grants run',
    seedsMax: 300,
    firstSeed: 72,
    nodes: 6,
    kinds: ['voters change', 'flapping', 'partition', 'late packets'],
    methods: () => [
      replaceMethod(Voter, 'drained', (drained, [now]) => drained(addMs(now, 60_000))),
    ],
  },
];

type Refusal = NonNullable<ReturnType<Voter['refusal']>>['kind'];

/** Voters grant to members although one of these reasons forbids it. */
function neverRefuse(...reasons: readonly Refusal[]): () => void {
  return replaceMethod(Voter, 'refusal', (refusal, [from, packet]) => {
    const found = refusal(from, packet);
    const isNoMember = found?.kind === 'lost' && packet.incarnation === 0;
    return found === undefined || isNoMember || !reasons.includes(found.kind) ? found : undefined;
  });
}
