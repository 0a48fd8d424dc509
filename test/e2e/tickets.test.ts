import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { follow } from '../remedies/follow.ts';
import { ARBITER, SiteGroup } from './site-group.ts';

const config = `options: { loss-limit: 0 }
resources:
  shop: { agent: process, with: { command: sleep 778001 }, stop: { timeout: 5s } }
  mail: { agent: process, with: { command: sleep 778002 }, stop: { timeout: 5s } }
tickets:
  shop: { failover: automatic, prefer: paris, profile: fast }
  mail: {}
rules:
  - ticket: { name: shop, resource: shop }
  - ticket: { name: mail, resource: mail }
`;
const seconds = { shop: 778001, mail: 778002 } as const;
const SLOW_MS = 180_000;

let group: SiteGroup;
beforeAll(async () => {
  group = await SiteGroup.up({
    name: `ticket-${process.pid % 100_000}`,
    clusters: { paris: 3, oslo: 1 },
    hasArbiter: true,
    config: () => config,
  });
}, 240_000);
afterAll(() => group?.down());

/** The sites on which the kernel has the process of a ticket. */
async function runningOn(ticket: keyof typeof seconds): Promise<readonly string[]> {
  const has = async (host: Host): Promise<boolean> =>
    host.state === 'on' &&
    (await host.exec(['pgrep', '-f', `^sleep ${seconds[ticket]}`])).exitCode === 0;
  const found = ['paris', 'oslo'].map(async (site) =>
    (await Promise.all(group.hostsOf(site).map(has))).includes(true) ? [site] : [],
  );
  return (await Promise.all(found)).flat();
}

it(
  'gives an automatic ticket to the preferred site, and a manual one to the first that asks',
  async () => {
    await group.untilRunning('paris', 'shop');
    await follow(group.hostOf('paris'), {
      code: 'ticket-unheld',
      proposes: 'holdfast ticket grant mail',
      answer: 'mail',
    });
    await group.untilRunning('paris', 'mail');
    expect([await runningOn('shop'), await runningOn('mail')]).toEqual([['paris'], ['paris']]);
    await group.until('oslo', 'it knows', ({ tickets }) =>
      tickets.every((it) => it.sites[1]?.isRunning),
    );
    await expect(group.holdfast('oslo', 'ticket', 'grant', 'mail')).rejects.toThrow(
      /paris has ticket mail[\s\S]*holdfast ticket move mail oslo/,
    );
    expect(await group.holdfast('oslo', 'site', 'status')).toMatch(/paris +has it, running/);
    expect(await group.holdfast(ARBITER, 'arbiter', 'status')).toMatch(/shop +paris +paris/);
  },
  SLOW_MS,
);

it(
  'moves no ticket to a site that is not fit',
  async () => {
    await group.holdfast('oslo', 'node', 'standby', 'oslo1');
    await follow(group.hostOf('paris'), {
      code: 'site-unfit',
      proposes: 'holdfast site status',
      shows: /oslo.*no node can run resources/,
    });
    await expect(group.holdfast('paris', 'ticket', 'move', 'shop', 'oslo')).rejects.toThrow(
      'oslo is not fit: no node can run resources',
    );
    await group.holdfast('oslo', 'node', 'online', 'oslo1');
    await group.until('paris', 'oslo is fit', ({ tickets }) => !tickets[0]?.sites[1]?.unfit);
  },
  SLOW_MS,
);

it(
  'moves a ticket there and back in a drill',
  async () => {
    const lines = await group.holdfast('paris', 'site', 'drill', 'shop', '--yes');
    expect(lines).toMatch(/moved from paris to oslo.*\n.*moved from oslo to paris/);
    expect(await runningOn('shop')).toEqual(['paris']);
  },
  SLOW_MS,
);

it(
  'stops on a site that is cut off before another one takes over, and does not fail back',
  async () => {
    await group.cutOff('paris');
    await group.untilRunning('oslo', 'shop');
    expect([await runningOn('shop'), await runningOn('mail')]).toEqual([['oslo'], ['paris']]);
    const times = ['paris', 'oslo'].map(async (site) => {
      const { facts } = await group.cluster(site).until('it answers', () => true);
      return facts.tickets?.find(({ ticket }) => ticket === 'shop')?.sinceMs ?? Number.NaN;
    });
    const [revokedMs = 0, grantedMs = 0] = await Promise.all(times);
    expect(grantedMs - revokedMs).toBeGreaterThan(5000);
    await group.lab.heal();
    await group.until('paris', 'it knows', ({ tickets }) => tickets[0]?.holder === 'oslo');
    expect(await runningOn('shop')).toEqual(['oslo']);
  },
  SLOW_MS,
);

it(
  'kills what a site in maintenance does not stop, also after a restart of its agent',
  async () => {
    const host = group.hostOf('oslo');
    await group.holdfast('oslo', 'maintenance', 'on');
    await group.cutOff('oslo');
    await group.until('oslo', 'the lease ends', ({ tickets }) => tickets[0]?.phase === 'lapsed');
    await host.signalUnit('holdfast', 'SIGKILL');
    await group.untilRunning('paris', 'shop');
    expect(await runningOn('shop')).toEqual(['paris']);
    await group.lab.heal();
    await group.holdfast('oslo', 'maintenance', 'off');
    await group.until('oslo', 'it knows', ({ tickets }) => tickets[0]?.holder === 'paris');
    expect(host.unitLog('holdfast')).toContain('have not stopped in time');
  },
  SLOW_MS,
);

it(
  'after a disaster takes the automatic ticket, and the manual one once a person confirms it',
  async () => {
    await group.powerOff('paris');
    await follow(group.hostOf('oslo'), {
      code: 'site-silent',
      proposes: 'holdfast site status',
      shows: /paris +cluster +silent/,
    });
    const grant = (...flags: readonly string[]): Promise<string> =>
      group.holdfast('oslo', 'ticket', 'grant', 'mail', ...flags);
    await expect(grant()).rejects.toThrow(/the last contact was[\s\S]*--is-off paris/);
    await expect(grant('--is-off', 'paris')).rejects.toThrow(/add --typed paris/);
    await grant('--is-off', 'paris', '--typed', 'paris', '--wait');
    await group.untilRunning('oslo', 'shop');
    expect([await runningOn('shop'), await runningOn('mail')]).toEqual([['oslo'], ['oslo']]);
  },
  SLOW_MS,
);

it(
  'starts nothing on a site that returns with both tickets in its log',
  async () => {
    await group.powerOn('paris');
    const paris = group.cluster('paris');
    await group.until('paris', 'it knows', ({ tickets }) =>
      tickets.every(({ holder, phase }) => holder === 'oslo' && phase === undefined),
    );
    const { facts } = await paris.until('it has settled', ({ settled }) => settled);
    expect(facts.failures).toEqual([]);
    expect([await runningOn('shop'), await runningOn('mail')]).toEqual([['oslo'], ['oslo']]);
  },
  SLOW_MS,
);

it(
  'says when the file of a site differs, and forgets a site that was taken out',
  async () => {
    const oslo = group.cluster('oslo');
    const host = group.hostOf('oslo');
    await oslo.configure(
      group.fileOf('oslo', config.replace('mail: {}', 'mail: { failover: automatic }')),
    );
    await follow(host, {
      code: 'sites-differ',
      proposes: 'holdfast config edit',
      env: { VISUAL: "sed -i '/mail:/s/automatic/manual/'" },
    });
    await oslo.configure(
      group
        .fileOf('oslo', config)
        .replace(/ {2}paris:.*\n/, '  rome: { at: [10.77.0.99] }\n')
        .replace('prefer: paris, ', ''),
    );
    await follow(host, {
      code: 'site-not-joined',
      proposes: 'holdfast site status',
      shows: /holdfast site join rome TOKEN/,
    });
    await follow(host, {
      code: 'sites-differ',
      proposes: 'holdfast site remove paris',
      answer: 'paris',
    });
    await group.until('oslo', 'paris is gone', ({ leftOver }) => leftOver.length === 0);
    expect(await group.holdfast(ARBITER, 'arbiter', 'remove', 'paris')).toContain(
      'no longer votes',
    );
  },
  SLOW_MS,
);
