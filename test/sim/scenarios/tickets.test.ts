import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import type { StatusReport } from '../../../src/api/requests.ts';
import { GIVE_UP_MS } from '../../../src/features/sites/node/ticket-course.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { FitHost } from '../features/fit.ts';
import { goodAgents } from '../operation-script.ts';
import type { Cluster } from '../support/cluster.ts';
import { SiteClusters, type SiteName } from '../tickets/site-clusters.ts';

/** Heartbeats are rare, so that a minute is cheap. */
const options = 'options: { loss-limit: 0, detect: { min: 2s } }\n';
const front = `${options}resources:
  vip: { agent: address, with: { ip: 10.0.0.100/24 } }
  web: { agent: 'ocf:heartbeat:nginx', stop: { timeout: 5s } }
groups:
  front: { members: [vip, web] }
rules:
  - ticket: { name: shop, resource: front }
`;
const automatic = (profile = 'fast'): string =>
  `tickets:\n  shop: { failover: automatic, prefer: paris, profile: ${profile} }\n`;
const manual = 'tickets:\n  shop: {}\n';

const runsWeb = (cluster: Cluster): boolean => cluster.ownersOf('web').length > 0;

function started(text: string, isUsing = runsWeb): SiteClusters {
  const sites = new SiteClusters(text, isUsing);
  sites.untilUsing('paris', 10_000);
  sites.run(3000);
  return sites;
}

function problems(cluster: Cluster): readonly string[] {
  const status = cluster.status(cluster.leader().index);
  return status === undefined ? [] : problemsOf(status).map(({ text }) => text);
}

describe('an automatic ticket', () => {
  it.each([
    ['default', 42_000],
    ['fast', 27_000],
  ])(
    'with the profile %s runs on the other site at most %i ms after a power cut',
    (profile, ms) => {
      const sites = started(front + automatic(profile));
      for (const host of sites.paris.simulation.hosts) host.powerOff();
      sites.untilUsing('oslo', ms);
      // The old site returns with the ticket in its log, starts nothing, and can get it back.
      sites.paris.simulation.powerOnAll();
      sites.run(8000);
      expect(sites.paris.status(0)?.facts.failures).toEqual([]);
      expect(sites.request('paris', 'move', { ticket: 'shop', to: 'paris' })?.kind).toBe('done');
      sites.untilUsing('paris', 4000);
    },
  );

  it('writes nothing while all is calm, and survives a short cut and the loss of the leader', () => {
    const sites = started(front + automatic());
    const indexes = (): unknown[] =>
      [sites.paris, sites.oslo].map((it) => it.status(0)?.facts.index);
    const before = indexes();
    sites.run(5000);
    expect(indexes()).toEqual(before);
    sites.cutOff.add('paris');
    expect(sites.within(4000, () => !runsWeb(sites.paris))).toBe(false);
    sites.cutOff.clear();
    sites.run(1000);
    sites.paris.leader().powerOff();
    sites.run(12_000);
    const { otherSites } = sites.paris.status(sites.paris.leader().index) ?? {};
    expect(otherSites?.tickets[0]).toMatchObject({ phase: 'holding', last: { epoch: 1 } });
    expect(runsWeb(sites.paris)).toBe(true);
  });

  it('is explained by its place on a site that does not have it, and as revoked only if it is', () => {
    const sites = started(front + automatic());
    const why = (site: SiteName): string | undefined => {
      const answer = sites.ask(site, { kind: 'why', resource: resourceId('front') });
      return answer?.kind === 'why' ? answer.explanation?.sentence : undefined;
    };
    expect(why('oslo')).toMatch(/ticket shop, which is on site paris, .*holdfast site status$/);
    const severities = problemsOf(sites.oslo.status(0) as StatusReport).map((it) => it.severity);
    expect(new Set(severities)).toEqual(new Set(['note']));
    sites.cutOff.add('paris');
    sites.untilUsing('oslo', 27_000);
    expect(why('paris')).toMatch(/which is not on this site, .*holdfast site status$/);
    sites.cutOff.clear();
    sites.request('oslo', 'revoke', { ticket: 'shop' });
    sites.run(3000);
    for (const site of ['paris', 'oslo'] as const) {
      expect(why(site)).toMatch(/which is revoked, .*holdfast ticket grant shop$/);
    }
  });

  it('ends on a site that is cut off, whose log takes no entries, and whose agent restarts', () => {
    const sites = started(front + automatic());
    const owner = sites.paris.ownerOf('web');
    for (const { disk } of sites.paris.simulation.hosts) disk.fill();
    sites.cutOff.add('paris');
    for (let count = 0; count < 3; count += 1) {
      sites.run(3500);
      expect(runsWeb(sites.paris)).toBe(true);
      owner.killAgent();
    }
    sites.untilUsing('oslo', 15_000);
  });

  it('ends on a site in maintenance, and does not start there again', () => {
    const sites = started(front + automatic());
    sites.configure('paris', front.replace('{ loss', '{ maintenance: true, loss') + automatic());
    sites.cutOff.add('paris');
    sites.untilUsing('oslo', 27_000);
    const index = (): number | undefined => sites.paris.status(0)?.facts.index;
    const before = index();
    sites.run(2000);
    expect(index()).toBe(before);
  });

  it('goes to the other site when its resources cannot run', () => {
    const sites = started(front + automatic());
    const broken = ({ action, instance }: { action: string; instance: string }) =>
      action === 'start' && instance === 'web' ? { exitCode: 6, reason: 'bad file' } : undefined;
    const { hosts, world } = sites.paris.simulation;
    for (const host of hosts) host.quality = { ...goodAgents, broken };
    world.kill(sites.paris.ownerOf('web').index, instanceId('web'), true);
    expect(sites.untilUsing('oslo', GIVE_UP_MS + 8000)).toBeGreaterThan(GIVE_UP_MS - 1000);
  });

  it('promotes on the other site only when the copy there is fit', () => {
    const text = `${options}nodes:
  alpha: { attributes: { promotion-pg: 10 } }
resources:
  pg: { agent: 'ocf:pacemaker:Stateful', stop: { timeout: 5s } }
clones:
  postgres: { of: pg, promotable: true, fit: { check: 'true', every: 1s, for: 2s } }
rules:
  - ticket: { name: shop, resource: promoted postgres }
${automatic()}`;
    const isPromoted = ({ simulation: { world, hosts } }: Cluster): boolean =>
      hosts.some(({ index }) =>
        [...world.kernel(index).things.values()].some((it) => it.isPromoted),
      );
    const sites = new SiteClusters(text, isPromoted);
    for (const { simulation } of [sites.paris, sites.oslo]) {
      for (const { ports } of simulation.hosts) ports.settle();
    }
    const copy = sites.oslo.host(0).ports.of(FitHost);
    copy.trouble = 'an hour behind';
    sites.untilUsing('paris', 15_000);
    sites.cutOff.add('paris');
    expect(sites.within(30_000, () => isPromoted(sites.oslo))).toBe(false);
    expect([isPromoted(sites.paris), sites.paris.simulation.world.running(0).length]).toEqual([
      false,
      1,
    ]);
    expect(problems(sites.oslo).join()).toMatch(
      /this site does not take it: pg is not fit.*an hour behind/,
    );
    copy.trouble = undefined;
    sites.untilUsing('oslo', 8000);
  });
});

it('a ticket that was granted by hand becomes manual, automatic and manual again without a stop', () => {
  const sites = new SiteClusters(front, runsWeb);
  const byHand = { kind: 'ticket', ticket: 'shop', state: 'granted', by: 'test' } as const;
  sites.ask('paris', byHand);
  sites.untilUsing('paris', 5000);
  for (const tickets of [manual, automatic(), manual]) {
    for (const site of ['oslo', 'paris'] as const) sites.configure(site, front + tickets);
    expect(sites.within(4000, () => !runsWeb(sites.paris))).toBe(false);
  }
  expect(sites.ask('oslo', byHand)).toMatchObject({ kind: 'error', code: 'conflict' });
  sites.cutOff.add('paris');
  expect(sites.within(35_000, () => !runsWeb(sites.paris))).toBe(false);
  sites.cutOff.clear();
  // An old file without `tickets:` stops it, so that the other site may have it.
  sites.configure('paris', front);
  sites.run(3000);
  expect(runsWeb(sites.paris)).toBe(false);
});

it('a manual ticket that was taken with --is-off has a warning until that site answers again', () => {
  const sites = new SiteClusters(front + manual, runsWeb);
  sites.run(3000);
  sites.request('paris', 'grant', { ticket: 'shop' });
  sites.untilUsing('paris', 5000);
  sites.cutOff.add('oslo');
  sites.run(7000);
  expect(problems(sites.paris).join()).not.toContain('--is-off');
  for (const host of sites.paris.simulation.hosts) host.powerOff();
  sites.request('oslo', 'seize', { ticket: 'shop', off: ['paris'] });
  sites.untilUsing('oslo', 5000);
  expect(problems(sites.oslo).join()).toContain(
    'keep paris off until the network connection to oslo works',
  );
  sites.cutOff.clear();
  sites.paris.simulation.powerOnAll();
  sites.run(8000);
  expect(problems(sites.oslo).join()).not.toContain('--is-off');
});
