import { afterAll, beforeAll, expect, it } from 'vitest';
import { follow } from '../remedies/follow.ts';
import { agentUnit, holdfast, linkFlags, startAgent } from './cluster.ts';
import { ARBITER, SiteGroup } from './site-group.ts';

const config = `options: { loss-limit: 0 }
resources:
  shop: { agent: process, with: { command: sleep 778003 }, stop: { timeout: 5s } }
  mail: { agent: process, with: { command: sleep 778004 }, stop: { timeout: 5s } }
tickets:
  shop: { failover: automatic, prefer: paris, profile: fast }
  mail: {}
rules:
  - ticket: { name: shop, resource: shop }
  - ticket: { name: mail, resource: mail }
`;
const SLOW_MS = 240_000;

let group: SiteGroup;
beforeAll(async () => {
  group = await SiteGroup.up({
    name: `back-${process.pid % 100_000}`,
    clusters: { paris: 1, oslo: 1 },
    hasArbiter: true,
    config: () => config,
  });
}, SLOW_MS);
afterAll(() => group?.down());

async function runsShop(site: string): Promise<boolean> {
  return (await group.hostOf(site).exec(['pgrep', '-f', '^sleep 778003'])).exitCode === 0;
}

it(
  'says on a standby site which site has the ticket',
  async () => {
    await group.untilRunning('paris', 'shop');
    await expect
      .poll(() => group.holdfast('oslo', 'why', 'shop'), { timeout: 60_000 })
      .toMatch(/ticket shop, which is on site paris.*\n +holdfast site status/);
    expect(await group.holdfast('oslo', 'ticket', 'list')).toMatch(/shop +on site paris/);
  },
  SLOW_MS,
);

it(
  'starts nothing on a site that returns with the arbiter after --is-off, without a line to the new holder',
  async () => {
    await Promise.all([group.powerOff('paris'), group.powerOff(ARBITER)]);
    await group.cutOff('oslo');
    await group.until('oslo', 'it is alone', ({ others }) =>
      others.every(({ state }) => state === 'silent'),
    );
    const grant = (...flags: readonly string[]): Promise<string> =>
      group.holdfast('oslo', 'ticket', 'grant', 'shop', '--is-off', 'paris', ...flags);
    await expect(grant()).rejects.toThrow(
      /keep paris off until the network connection to oslo works[\s\S]*--typed/,
    );
    await grant('--typed', 'paris', '--wait');
    await follow(group.hostOf('oslo'), {
      code: 'ticket-unbacked',
      proposes: 'holdfast site status',
      shows: /paris +cluster +silent/,
    });

    await Promise.all([group.powerOn('paris'), group.powerOn(ARBITER)]);
    await group.until(
      'paris',
      'it waits for oslo',
      ({ tickets, others }) =>
        tickets[0]?.isUninformed === true && others.some(({ state }) => state === 'connected'),
    );
    expect([await runsShop('paris'), await runsShop('oslo')]).toEqual([false, true]);
    await expect(group.holdfast('paris', 'ticket', 'grant', 'shop')).rejects.toThrow(
      '--is-off oslo',
    );

    await group.lab.heal();
    await group.until('paris', 'it knows', ({ tickets }) => tickets[0]?.holder === 'oslo');
    await group.until('oslo', 'it has a majority', ({ tickets }) => !tickets[0]?.keepOff?.length);
    expect([await runsShop('paris'), await runsShop('oslo')]).toEqual([false, true]);
  },
  SLOW_MS,
);

it(
  'grants a manual ticket again after its site was set up again',
  async () => {
    const paris = group.hostOf('paris');
    await group.holdfast('paris', 'ticket', 'grant', 'mail', '--wait');
    await group.until('oslo', 'it knows', ({ tickets }) => tickets[1]?.holder === 'paris');
    paris.enableUnits([]);
    await paris.powerOff();
    await paris.powerOn();
    await paris.execOrThrow(['rm', '-rf', '/var/lib/holdfast', '/etc/holdfast']);
    const input = group.fileOf('paris', config);
    await holdfast(paris, ['cluster', 'init', 'paris', ...linkFlags(paris), '--file=-'], { input });
    await startAgent(paris, await agentUnit());
    await group.until('paris', 'it has a key', ({ fingerprint }) => fingerprint !== undefined);
    const token = await group.holdfast('oslo', 'site', 'token', 'paris');
    await holdfast(paris, ['site', 'join', 'oslo', '-'], { input: token });
    await group.until('paris', 'it has ended its tenure', ({ tickets }) => !!tickets[1]?.last?.end);
    await follow(paris, {
      code: 'ticket-unheld',
      proposes: 'holdfast ticket grant mail',
      answer: 'mail',
    });
    await group.untilRunning('paris', 'mail');
  },
  SLOW_MS,
);
