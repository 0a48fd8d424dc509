import type { ClusterConfig } from '../../../src/model/config.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { forkPrng } from '../random-streams.ts';
import { type Body, Draft } from './draft.ts';
import { type Feature, hasSecrets } from './features.ts';

export const agentKinds = ['process', 'systemd', 'ocf', 'address'] as const;
export const secretNames: readonly string[] = ['password', 'token'];
/** With the feature `mistakes` these have a test of their files. */
export const testedServices: readonly string[] = ['web', 'app', 'db'];
/** The resource that only the site with the ticket may run. */
export const TICKETED = 'till';
export const TICKET = 'shop';
export const quickUpdate = { drain: '300ms', settle: '2s', timeout: '3s' } as const;
export const quickHealth = { check: '/', fall: 2, 'start-period': '4s' } as const;
export const sitesBody = {
  paris: { at: ['192.0.2.1'] },
  oslo: { at: ['192.0.2.2'] },
  third: { at: ['192.0.2.3'], arbiter: true },
} as const;

const timeout = { timeout: '5s' };
const monitor = { every: '5s', timeout: '3s' };

/** The `agent` and `with` of the service with this number. */
export function serviceBody(kind: string, number: number): Body {
  if (kind === 'process') return { agent: kind, with: { command: `/opt/s${number}` } };
  if (kind === 'systemd') return { agent: `systemd:s${number}`, with: undefined };
  if (kind === 'ocf') return { agent: 'ocf:sim:daemon', with: { config: `/etc/s${number}` } };
  return { agent: kind, with: { ip: `10.9.${Math.floor(number / 250)}.${(number % 250) + 1}/16` } };
}

export function resourceBody(kind: string, number: number): Body {
  return { ...serviceBody(kind, number), start: timeout, stop: timeout, monitor };
}

export function kindOfBody({ agent = '' }: Body): string {
  return agent.replace(/:.*/, '');
}

export function setVersion(body: Body, version: string): void {
  body.with ??= {};
  const { command } = body.with;
  if (command === undefined) body.with.version = version;
  else body.with.command = `${command.split(' ')[0]} ${version}`;
}

export function addPromotable(draft: Draft, name: string, number: number): void {
  const monitors = [monitor, { ...monitor, every: '4s', role: 'promoted' }];
  const roles = { promote: timeout, demote: timeout, monitor: monitors };
  draft.section('resources')[name] = { ...resourceBody('ocf', number), ...roles };
  draft.section('clones')[`${name}s`] = { of: name, promotable: true, update: quickUpdate };
}

export function addTicketed(draft: Draft, kind: string): void {
  draft.section('resources')[TICKETED] = resourceBody(kind, 19);
  draft.rules.push({ ticket: { name: TICKET, resource: TICKETED } });
}

function addTests(draft: Draft, isWarm: boolean): void {
  for (const name of testedServices) draft.body(name).files = { test: 'true' };
  draft.body('front').health = quickHealth;
  if (!isWarm) return;
  Object.assign(draft.body('front'), { 'warm-standby': true, update: quickUpdate });
  Object.assign(draft.body('web').with ?? {}, { key: `secret://${secretNames[0]}` });
}

/** The services of the first configuration have lower numbers. */
export const FIRST_NUMBER = 20;

/** The sample configuration with definitions that a real host could run, and with the things that the features need. */
export function firstConfig(
  sample: ClusterConfig,
  nodes: readonly string[],
  features: readonly Feature[],
  seed: number,
): ClusterConfig {
  const draft = new Draft(sample);
  const resources = draft.section('resources');
  for (const [number, body] of Object.values<Body>(resources).entries()) {
    Object.assign(body, serviceBody(kindOfBody(body), number));
  }
  if (features.includes('updates') || hasSecrets(features)) {
    Object.assign(resources, { app: resourceBody('ocf', 10), side: resourceBody('process', 11) });
    draft.section('groups').pod = { members: ['app', 'side'] };
    draft.section('clones').apps = { of: 'pod', update: quickUpdate };
    if (hasSecrets(features))
      Object.assign(draft.body('app').with ?? {}, { key: `secret://${secretNames[0]}` });
    if (seed % 2 === 0) addPromotable(draft, 'store', 12);
    if (draft.body('front')['warm-standby']) draft.body('front').update = quickUpdate;
  }
  // The many parts of this task would cost more than all the rest of a run.
  if (draft.file.tasks !== undefined) draft.remove('grid');
  if (features.includes('health')) draft.body('front').health = quickHealth;
  if (features.includes('files')) draft.body('backup').files = { paths: ['/etc/backup'] };
  if (features.includes('mistakes')) addTests(draft, forkPrng(seed, 'standby').chance(0.6));
  if (features.includes('tickets')) {
    const isAutomatic = seed % 4 < 2 && sample.options.onLeaseLost !== 'keep';
    const ticket = { failover: isAutomatic ? 'automatic' : 'manual', profile: 'fast' };
    Object.assign(draft.file, { sites: sitesBody, tickets: { [TICKET]: ticket } });
    addTicketed(draft, agentKinds[seed % 3] ?? 'ocf');
  }
  const read = readConfig(draft.text(nodes));
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  return read.config;
}
