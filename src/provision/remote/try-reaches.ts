import { setTimeout as pause } from 'node:timers/promises';
import type { SurveyedHost } from './preflight.ts';
import {
  type LateProbe,
  parseReachResults,
  type Reach,
  type ReachResult,
  reachCommand,
} from './reach-probe.ts';
import type { Conversation, RemoteHost } from './remote-host.ts';

/** A path counts as dead after this number of rounds, each of which all hosts have completed. */
const ROUNDS = 20;
const ROUND_MS = 200;
const POLL_MS = 10;
/** For all rounds together. A host that needs longer is named, and nothing is said about its paths. */
const PATIENCE_MS = 120_000;

interface Prober {
  readonly host: string;
  readonly remote: Pick<RemoteHost, 'converse'>;
}

/** The probe on one host. */
interface Probe {
  readonly host: string;
  readonly own: readonly Reach[];
  readonly talk: Promise<Conversation>;
  said: string;
  hasEnded: boolean;
}

/** Has all hosts try all ways to each other at the same time. Their progress counts, not the clock of this machine. */
export async function tryReaches(
  hosts: readonly Prober[],
  surveyed: readonly Pick<SurveyedHost, 'host' | 'links'>[],
  reaches: readonly Reach[],
  patienceMs: number = PATIENCE_MS,
): Promise<ReadonlyMap<Reach, ReachResult | LateProbe>> {
  const probes = surveyed.flatMap(({ host, links }) => {
    const own = reaches.filter(({ from }) => from === host);
    const remote = hosts.find((it) => it.host === host)?.remote;
    const addresses = links.map((link) => link.host);
    return own.length === 0 || remote === undefined ? [] : [start(host, remote, own, addresses)];
  });
  const talks = await Promise.all(probes.map(({ talk }) => talk));
  const late = await playRounds(probes, talks, performance.now() + patienceMs);
  for (const { end } of talks) end();
  // A host without Perl, or whose port is taken, answers no probe.
  const listening = probes.filter((probe) => count(probe, 'ready') > 0).map(({ host }) => host);
  const results = new Map<Reach, ReachResult | LateProbe>();
  for (const probe of probes) {
    const said = late.includes(probe.host) ? '' : await (await probe.talk).ended;
    const found = parseReachResults(probe.own, said);
    for (const reach of probe.own) {
      const result = found.get(reach);
      const isProven = result?.udp === true && result.large && result.tcp;
      const slow = late.find((host) => host === reach.from || host === reach.to) ?? late[0];
      if (slow !== undefined && !isProven) results.set(reach, { late: slow });
      else if (result !== undefined && listening.includes(reach.to)) results.set(reach, result);
    }
  }
  return results;
}

function start(
  host: string,
  remote: Prober['remote'],
  own: readonly Reach[],
  addresses: readonly string[],
): Probe {
  const talk = remote.converse(reachCommand(own, addresses), (all) => {
    probe.said = all;
  });
  const probe: Probe = { host, own, talk, said: '', hasEnded: false };
  const end = (): void => {
    probe.hasEnded = true;
  };
  talk.then(({ ended }) => ended).then(end, end);
  return probe;
}

/** Ends when all paths are proven, or after the last round. Returns the hosts that were not that far at `endsAt`. */
async function playRounds(
  probes: readonly Probe[],
  talks: readonly Conversation[],
  endsAt: number,
): Promise<readonly string[]> {
  const lacking = (word: string, times: number): readonly Probe[] =>
    probes.filter((probe) => !probe.hasEnded && count(probe, word) < times);
  for (let round = 0; round <= ROUNDS; round += 1) {
    const awaited = (): readonly Probe[] =>
      round === 0 ? lacking('ready', 1) : lacking('round', round);
    const nextAt = performance.now() + ROUND_MS;
    if (round > 0) for (const [at, { say }] of talks.entries()) if (!probes[at]?.hasEnded) say('');
    while (awaited().length > 0 || performance.now() < nextAt) {
      if (lacking('done', 1).length === 0) return [];
      if (performance.now() > endsAt && awaited().length > 0)
        return awaited().map(({ host }) => host);
      await pause(POLL_MS);
    }
  }
  return [];
}

function count({ said }: Probe, word: string): number {
  return said.split('\n').filter((line) => line === word).length;
}
