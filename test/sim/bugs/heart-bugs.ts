import { instant } from '../../../src/base/instant.ts';
import type { HeartEffect, HeartInput } from '../../../src/core/membership/heart-machine.ts';
import type { HeldAddress } from '../../../src/core/membership/heart-protocol.ts';
import { VoterPatience } from '../../../src/core/membership/voter-patience.ts';
import { HostKernel } from '../kernel.ts';
import { type Bug, type Change, replaceMethod } from './bug.ts';

type HeartChange = Change<HeartInput, HeartEffect>;

/** Mistakes at the border between the heart and its host: R8, R10, R11, and links. */
export const heartBugs: readonly Bug[] = [
  {
    name: 'grant-longer-than-silence',
    rule: 'R3',
    what: 'an ack grants three times the D that its voter respects',
    seedsMax: 8,
    kinds: ['isolated'],
    heart: () => (input, step) => step(input).map(generous),
  },
  {
    name: 'slow-heartbeat-not-counted',
    rule: 'R3',
    what: 'a witness grants a lease for a slow heartbeat, and promises while it is valid',
    seedsMax: 20,
    nodes: 3,
    witness: true,
    kinds: ['isolated'],
    heart: () => (input, step) => {
      const isSlow =
        input.kind === 'packet' &&
        input.packet.kind === 'heartbeat' &&
        input.packet.pauseMs !== undefined;
      return isSlow ? step(input).map(grantingAll) : step(input);
    },
  },
  {
    name: 'restart-unannounced',
    rule: 'R2',
    what: 'a heart ends in a restart without asking for a lease that outlasts it',
    seedsMax: 40,
    firstSeed: 5,
    profile: 'calm',
    heart: () => (input, step) =>
      input.kind === 'hand-over' ? [{ kind: 'may-end', leaseMs: 5000 }] : step(input),
  },
  {
    name: 'no-silence-after-start',
    rule: 'R8',
    what: 'a voter that has just started counts the time before its start as silence',
    seedsMax: 200,
    firstSeed: 74,
    nodes: 3,
    kinds: ['flapping', 'heart killed elsewhere at a round'],
    machines: (machines) => ({
      ...machines,
      heart: (start) => machines.heart({ ...start, now: instant(start.now - 60_000) }),
    }),
  },
  {
    name: 'kept-for-ever',
    rule: 'R12',
    what: 'resources that continue without a lease also outlive their incarnation',
    seedsMax: 8,
    firstSeed: 2,
    kinds: ['isolated', 'bad devices'],
    protection: 'lease',
    nodes: 5,
    heart: () => reportDown((gate) => gate < 0),
  },
  {
    name: 'escaped-not-sought',
    rule: 'R10',
    what: 'only control groups are stopped: a service that was moved out of its own continues',
    seedsMax: 8,
    firstSeed: 5,
    kinds: ['isolated'],
    methods: () => [replaceMethod(HostKernel, 'escapedFrom', () => [])],
  },
  {
    name: 'no-self-stop',
    rule: 'R10',
    what: 'the end of the lease stops nothing',
    seedsMax: 8,
    kinds: ['isolated'],
    heart: () => reportDown(() => true),
  },
  {
    name: 'slow-self-stop',
    rule: 'R10',
    what: 'processes that ignore SIGTERM are never killed, and the host is not reset',
    seedsMax: 20,
    firstSeed: 5,
    kinds: ['isolated'],
    heart: () => (input, step) =>
      step(input)
        .filter((effect) => effect.kind !== 'reset-host')
        .map((effect) =>
          effect.kind === 'put-down' ? { ...effect, signal: 'term', pause: undefined } : effect,
        ),
  },
  {
    name: 'thaw-before-kill',
    rule: 'H3',
    what: 'frozen processes run once more before they are killed',
    seedsMax: 8,
    kinds: ['isolated'],
    heart: () => (input, step) =>
      step(input).flatMap((effect) =>
        effect.kind === 'put-down' && !effect.pause
          ? [{ ...effect, kind: 'thaw-gate' }, effect]
          : effect,
      ),
  },
  {
    name: 'lost-as-the-network-returns',
    rule: 'H6',
    what: 'a voter counts the time in which it was cut off as silence of the others',
    seedsMax: 20,
    kinds: ['hiccup'],
    methods: () => [replaceMethod(VoterPatience, 'hears', () => {})],
  },
  {
    name: 'address-outlives-lease',
    rule: 'R10',
    what: 'floating addresses are renewed after the end of the lease',
    seedsMax: 8,
    kinds: ['isolated'],
    heart: keepAddresses,
  },
  {
    name: 'gate-without-incarnation',
    rule: 'R11',
    what: 'the gate of an incarnation opens the gates of all earlier ones',
    seedsMax: 20,
    heart: () => (input, step) => step(input).flatMap(openAllGates),
  },
  {
    name: 'one-link-only',
    rule: 'P3',
    what: 'heartbeats of the second link are ignored',
    seedsMax: 20,
    firstSeed: 4,
    profile: 'calm',
    heart: () => (input, step) =>
      input.kind === 'packet' && input.link === 'net1' ? [] : step(input),
  },
];

function generous(effect: HeartEffect): HeartEffect {
  if (effect.kind !== 'send' || effect.packet.kind !== 'ack') return effect;
  return { ...effect, packet: { ...effect.packet, grantMs: effect.packet.grantMs * 3 } };
}

/** Reports the contents of these gates as stopped, without stopping them. */
function reportDown(isMeant: (gate: number) => boolean): HeartChange {
  return (input, step) => {
    const effects = Object.groupBy(step(input), (effect) =>
      effect.kind === 'put-down' && isMeant(effect.gate) ? 'kept' : 'others',
    );
    const reported = (effects.kept ?? []).flatMap((effect) =>
      effect.kind === 'put-down'
        ? step({
            kind: 'put-down-progress',
            gate: effect.gate,
            left: [],
            isPause: effect.pause !== undefined,
          })
        : [],
    );
    return [...(effects.others ?? []), ...reported];
  };
}

/** An ack that grants the longest D instead of nothing. */
function grantingAll(effect: HeartEffect): HeartEffect {
  if (effect.kind !== 'send' || effect.packet.kind !== 'ack') return effect;
  const { packet } = effect;
  const isFree = packet.refusal === undefined && packet.grantMs === 0;
  return isFree ? { ...effect, packet: { ...packet, grantMs: 5000 } } : effect;
}

function openAllGates(effect: HeartEffect): readonly HeartEffect[] {
  if (effect.kind !== 'open-gate') return [effect];
  const sign = Math.sign(effect.gate);
  return Array.from({ length: Math.abs(effect.gate) }, (_none, index) => ({
    kind: 'open-gate' as const,
    gate: sign * (index + 1),
  }));
}

function keepAddresses(): HeartChange {
  let held: readonly HeldAddress[] = [];
  return (input, step) =>
    step(input).flatMap((effect): readonly HeartEffect[] => {
      if (effect.kind === 'renew-addresses') held = effect.held;
      const renewed: HeartEffect = { kind: 'renew-addresses', held };
      if (effect.kind === 'put-down') return [{ ...effect, addresses: [] }, renewed];
      const isHeartbeat = effect.kind === 'send' && effect.packet.kind === 'heartbeat';
      return isHeartbeat && held.length > 0 ? [effect, renewed] : [effect];
    });
}
