import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import {
  type RunningArbiter,
  serveArbiter,
} from '../../../src/features/sites/arbiter/serve-arbiter.ts';
import { SiteClient } from '../../../src/features/sites/host/site-client.ts';
import { createIdentity } from '../../../src/features/sites/host/site-identity.ts';
import { readBallotAnswer } from '../../../src/features/sites/model/messages.ts';
import {
  readSiteToken,
  type SiteIdentity,
  type SiteToken,
} from '../../../src/features/sites/model/trust.ts';
import { showToken } from '../../../src/features/sites/provision.ts';
import { runCommand } from '../../cli/support/run-command.ts';
import { removeScratch } from '../../remove-scratch.ts';

type Site = 'paris' | 'oslo';

const address = '127.0.0.1';
let identities: Readonly<Record<Site, SiteIdentity>>;
let directory: string;
let arbiter: RunningArbiter;
let fingerprint: string;

beforeAll(async () => {
  identities = { paris: await createIdentity(), oslo: await createIdentity() };
});
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-arbiter-'));
  arbiter = await serveArbiter({ directory, port: 0, address });
});
afterEach(() => {
  arbiter.close();
  removeScratch(directory);
});

const command = (...argv: readonly string[]) =>
  runCommand('', 'arbiter', ...argv, `--directory=${directory}`);

async function tokenFor(site: Site): Promise<SiteToken> {
  const token = readSiteToken((await command('token', site)).out);
  if (typeof token === 'string') throw new Error(token);
  ({ fingerprint } = token);
  return token;
}

function show(site: Site, token: SiteToken): ReturnType<typeof showToken> {
  const entry = { id: 'third', at: [`${address}:${arbiter.port}`], arbiter: true };
  return showToken(entry, token, { site, fingerprint: identities[site].fingerprint });
}

async function ask(site: Site, topic: string, question: unknown): Promise<unknown> {
  const addresses = [{ address, port: arbiter.port }];
  const client = new SiteClient({ addresses, fingerprint, identity: identities[site] });
  return await client.ask(topic, question, 20_000).finally(() => client.close());
}

async function isGranted(site: Site): Promise<boolean | undefined> {
  const ballot = { ticket: 'shop', serial: 1, holdMs: 600_000, stand: 'asks', epoch: 1, off: [] };
  return readBallotAnswer(await ask(site, 'ballot', { tickets: [ballot] })).tickets[0]?.isGranted;
}

test('a token works once, for its site, and at the arbiter that made it', async () => {
  const token = await tokenFor('paris');
  await expect(isGranted('paris')).rejects.toThrow('does not know the certificate');
  expect(await show('oslo', token)).toMatchObject({ isRefused: true });
  const ofAnother = { ...token, fingerprint: identities.oslo.fingerprint };
  expect((await show('paris', ofAnother))?.reason).toContain('it has another certificate');
  expect(await show('paris', token)).toBeUndefined();
  expect(await show('paris', token)).toMatchObject({ isRefused: true });
  expect(await isGranted('paris')).toBe(true);
  await command('remove', 'paris');
  await expect(isGranted('paris')).rejects.toThrow('does not know the certificate');
});

test('a token that was wrapped is read, and a mistyped one is not', async () => {
  const text = (await command('token', 'paris')).out;
  expect(readSiteToken(` ${text.slice(0, 30)}\r\n${text.slice(30)}`)).toEqual(readSiteToken(text));
  expect(readSiteToken(text.slice(0, -3))).toContain('mistyped or incomplete');
  expect(readSiteToken('hf1.abc')).toContain('no token of a site');
});

test('its vote belongs to one site, also after a restart', async () => {
  for (const site of ['paris', 'oslo'] as const) await show(site, await tokenFor(site));
  expect([await isGranted('paris'), await isGranted('oslo')]).toEqual([true, false]);
  await expect(serveArbiter({ directory, port: 0, address })).rejects.toThrow('another arbiter');
  arbiter.close();
  arbiter = await serveArbiter({ directory, port: 0, address });
  expect([await isGranted('oslo'), await isGranted('paris')]).toEqual([false, true]);
  expect((await command('status')).out).toMatch(/shop +- +paris/);
  expect(statSync(join(directory, 'arbiter.json')).mode & 0o777).toBe(0o600);
});

test('it refuses malformed ballots and other questions, and keeps answering', async () => {
  await show('paris', await tokenFor('paris'));
  await expect(ask('paris', 'ballot', { tickets: [{ ticket: 7 }] })).rejects.toThrow('malformed');
  await expect(ask('paris', 'catalog', {})).rejects.toThrow('only votes');
  expect(await isGranted('paris')).toBe(true);
});

/** Starts it again with other files, while its vote belongs to paris, and checks that it still does. */
async function restartWith(change: (main: string, copy: string) => void): Promise<string> {
  arbiter.close();
  change(join(directory, 'arbiter.json'), join(directory, 'arbiter-copy.json'));
  arbiter = await serveArbiter({ directory, port: 0, address });
  expect([await isGranted('oslo'), await isGranted('paris')]).toEqual([false, true]);
  return (await command('status')).out;
}

test('it repairs a damaged or missing file, names it, and keeps its key and its vote', async () => {
  for (const site of ['paris', 'oslo'] as const) await show(site, await tokenFor(site));
  await isGranted('paris');
  const flip = (path: string): void =>
    writeFileSync(path, readFileSync(path, 'utf8').replace('"holdMs":6', '"holdMs":4'));
  expect(await restartWith(flip)).toContain('arbiter.json is damaged');
  expect(await restartWith((_, copy) => rmSync(copy))).toContain('arbiter-copy.json is missing');
  expect(await restartWith((main) => rmSync(main))).toContain('arbiter.json is missing');
  expect(await restartWith(() => undefined)).not.toContain('.json');
});

test('it opens format 1, and protects it from then on', async () => {
  for (const site of ['paris', 'oslo'] as const) await show(site, await tokenFor(site));
  await isGranted('paris');
  const toFirstFormat = (main: string, copy: string): void => {
    const { identity, trusted, invitations, records } = JSON.parse(readFileSync(main, 'utf8'));
    writeFileSync(
      main,
      `${JSON.stringify({ format: 1, identity, trusted, invitations, records })}\n`,
    );
    rmSync(copy);
  };
  expect(await restartWith(toFirstFormat)).not.toContain('.json');
  expect(await restartWith((main) => rmSync(main))).toContain('arbiter.json is missing');
});

test('it does not start with a key that others can read', async () => {
  arbiter.close();
  chmodSync(join(directory, 'arbiter.json'), 0o644);
  await expect(serveArbiter({ directory, port: 0, address })).rejects.toThrow('others can read');
});

test('with both files damaged it does not start, and its commands say that it does not run', async () => {
  arbiter.close();
  writeFileSync(join(directory, 'arbiter.json'), '{"format":');
  rmSync(join(directory, 'arbiter-copy.json'));
  await expect(serveArbiter({ directory, port: 0, address })).rejects.toThrow(
    /arbiter.json is damaged.*arbiter-copy.json is missing: restore/,
  );
  const { exitCode, error } = await command('status');
  expect([exitCode, error]).toEqual([69, expect.stringContaining('systemctl enable --now')]);
});
