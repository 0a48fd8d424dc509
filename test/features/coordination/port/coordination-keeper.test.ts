import { createHash } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { coordinationSettings } from '../../../../src/features/coordination/config/settings.ts';
import { coordinationPlace } from '../../../../src/features/coordination/model/coordination-place.ts';
import {
  type CoordinationFile,
  readCoordinationFile,
} from '../../../../src/features/coordination/model.ts';
import { CoordinationKeeper } from '../../../../src/features/coordination/port.ts';
import type { NodeDirectories } from '../../../../src/model/nodes/node-directories.ts';
import { complete, type Written } from '../../../../src/model/settings/setting.ts';
import { alpha, beta, configOf, gamma, StoreWorld } from '../../../core/store/store-world.ts';
import { eventually } from '../../../eventually.ts';
import { removeScratch } from '../../../remove-scratch.ts';

let root: string;
let directories: NodeDirectories;
let world: StoreWorld;
let keeper: CoordinationKeeper;
const reports: unknown[] = [];

function configure(written?: Written<typeof coordinationSettings>): void {
  const service = written && { coordination: complete(coordinationSettings, written) };
  world.apply({
    kind: 'configure',
    config: { ...configOf(), ...service },
    source: undefined,
    ifVersion: world.state.configVersion,
    by: 'ann',
    what: 'a test',
  });
}

function command(content: object): void {
  world.apply({ kind: 'section', section: 'coordination', command: content, by: 'alpha' });
}

function file(): CoordinationFile | undefined {
  const { file: path } = coordinationPlace(directories);
  if (!existsSync(path)) return undefined;
  const read = readCoordinationFile(readFileSync(path, 'utf8'));
  if (typeof read === 'string') throw new Error(read);
  return read;
}

function startKeeper(): void {
  keeper = new CoordinationKeeper({
    directories,
    self: alpha,
    clusterId: 'cluster',
    state: () => world.state,
    voters: () => [alpha, beta, gamma],
    report: (_request, body) => reports.push(body),
  });
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'coordination-'));
  directories = { etc: join(root, 'etc'), state: join(root, 'state'), run: join(root, 'run') };
  world = new StoreWorld();
  world.join(alpha, beta, gamma);
  reports.length = 0;
  startKeeper();
});
afterEach(() => removeScratch(root));

describe('the file of the coordination service', () => {
  test('exists only while this node runs the service', () => {
    keeper.look();
    expect(file()).toBeUndefined();
    configure({});
    keeper.look();
    expect(file(), 'no voters have begun it yet').toBeUndefined();
    command({ kind: 'begin', founders: [alpha, beta, gamma] });
    keeper.look();
    expect(file()).toMatchObject({
      cluster: 'test',
      node: alpha,
      group: { id: world.state.index, founders: [alpha, beta, gamma] },
      clients: { port: 2181 },
    });
    expect(file()?.members.map(({ node, votes }) => [node, votes])).toEqual([
      [alpha, true],
      [beta, true],
      [gamma, true],
    ]);
    // Without a list of servers, below feature level 11, the file follows the configuration directly.
    configure({ nodes: [beta, gamma] });
    keeper.look();
    expect(file()).toBeUndefined();
  });

  const want = (...nodes: readonly string[]): void =>
    command({ kind: 'want', servers: nodes.map((node) => ({ node, votes: true })) });

  test('stays until the leader of the group has taken this server out', () => {
    configure({});
    command({ kind: 'begin', founders: [alpha, beta, gamma] });
    const group = world.state.index;
    want(alpha, beta, gamma);
    const former = world.state.index;
    want(beta);
    const version = world.state.index;
    const report = (members: object): void => {
      command({ kind: 'members', group, members: { learners: [], zxidBase: 0, ...members } });
      keeper.look();
    };
    report({ version, voters: [alpha, beta] });
    expect(file()).toMatchObject({
      membersVersion: version,
      members: [{ node: alpha, leaves: true }, { node: beta }],
    });
    report({ version: former, voters: [beta] });
    expect(file(), 'this leader would add it again').toBeDefined();
    report({ version, voters: [beta] });
    expect(file()).toBeUndefined();
  });

  test('keeps a node that was removed from the cluster for a minute, so that it can hand over its vote', () => {
    configure({});
    command({ kind: 'begin', founders: [alpha, beta] });
    want(alpha, beta);
    keeper.look();
    world.apply({
      kind: 'leave',
      node: beta,
      incarnation: world.state.member(beta)?.incarnation ?? 0,
    });
    world.apply({ kind: 'remove-node', node: beta, newDatagramSecret: undefined, by: 'ann' });
    want(alpha);
    for (let i = 0; i < 60; i += 1) keeper.look();
    expect(file()?.members).toMatchObject([{ node: alpha }, { node: beta, leaves: true }]);
    keeper.look();
    expect(file()?.members).toMatchObject([{ node: alpha }]);
  });

  test('a server that has begun its log is no founder any more', () => {
    configure({});
    command({ kind: 'begin', founders: [alpha, beta, gamma] });
    command({ kind: 'report', node: alpha, group: world.state.index, state: 'leads' });
    keeper.look();
    expect(file()?.group.founders).toBeUndefined();
    expect(file()?.group.hasBegun).toBe(true);
  });

  test('a new agent does not take the file away before it has the present state', () => {
    configure({});
    command({ kind: 'begin', founders: [alpha, beta, gamma] });
    keeper.look();
    const { state } = world;
    world = new StoreWorld();
    startKeeper();
    for (let i = 0; i < 5; i += 1) keeper.look();
    expect(file()).toBeDefined();
    world.state = state;
    for (let i = 0; i < 10; i += 1) keeper.look();
    expect(file()).toBeDefined();
  });

  test('has the password of the super user only as a digest, and a wrong file is reported', () => {
    const path = join(root, 'super');
    writeFileSync(path, 'super:secret\n', { mode: 0o600 });
    configure({ superUser: path });
    command({ kind: 'begin', founders: [alpha] });
    keeper.look();
    // As DigestAuthenticationProvider of ZooKeeper makes it.
    expect(file()?.superDigest).toBe('super:lK75jTNcA+U9vtVEw5vB51mj/w4=');
    chmodSync(path, 0o644);
    startKeeper();
    for (let i = 0; i < 12; i += 1) keeper.look();
    expect(file()?.superDigest).toBeUndefined();
    expect(keeper.trouble.join()).toContain('others can read it');
  });

  test('has hashes of the users of SASL, and a wrong line of their file is reported', () => {
    const path = join(root, 'users');
    writeFileSync(path, '# the shop\nann:secret\r\n\nbob:a:b\n', { mode: 0o600 });
    configure({ saslUsers: path });
    command({ kind: 'begin', founders: [alpha] });
    keeper.look();
    const hash = (text: string): string => createHash('md5').update(text).digest('hex');
    expect(file()?.saslUsers).toEqual({
      ann: hash('ann:zk-sasl-md5:secret'),
      bob: hash('bob:zk-sasl-md5:a:b'),
    });
    for (const [line, message] of [
      ['jörg:secret', `line 2 of ${path} must be NAME:PASSWORD, in ASCII and without spaces`],
      ['ann:other', `line 2 of ${path} has the user ann again`],
    ] as const) {
      writeFileSync(path, `ann:secret\n${line}\n`);
      startKeeper();
      for (let i = 0; i < 12; i += 1) keeper.look();
      expect(file()?.saslUsers).toBeUndefined();
      expect(keeper.trouble.join()).toContain(message);
    }
  });
});

describe('the health of the coordination service', () => {
  let server: Server;
  let answer: object;

  beforeEach(async () => {
    const { adminSocket } = coordinationPlace(directories);
    mkdirSync(join(adminSocket, '..'), { recursive: true });
    server = createServer((_, response) => response.end(JSON.stringify(answer)));
    await new Promise<void>((resolve) => server.listen(adminSocket, resolve));
    configure({});
    command({ kind: 'begin', founders: [alpha, beta, gamma] });
  });
  afterEach(() => server.close());

  test('is reported when it changes, and not for a former group', async () => {
    const group = world.state.index;
    answer = { server_state: 'follower', group: group - 1 };
    keeper.look();
    answer = { server_state: 'follower', group };
    await eventually(() => {
      keeper.look();
      expect(reports[0]).toEqual({ node: alpha, group, state: 'follows' });
    });
    command({ kind: 'report', node: alpha, group, state: 'follows' });
    reports.length = 0;
    answer = { server_state: 'none', group, trouble: 'the disk is full' };
    await eventually(() => {
      keeper.look();
      expect(reports[0]).toEqual({
        node: alpha,
        group,
        state: 'waits',
        reason: 'the disk is full',
      });
    });
  });
});
