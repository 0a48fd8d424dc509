import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ProviderCalls } from '../../../src/features/providers/host/provider-calls.ts';
import type { ApiAnswer, Target } from '../../../src/features/providers/model/protocol.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { credentials, type Dialect, ProviderApi } from './support/provider-api.ts';

const resource = resourceId('ip');
const read = { kind: 'read' } as const;
const assign = { kind: 'assign' } as const;

class Node {
  readonly secrets: Record<string, string> = {
    cloud: `${credentials.token}\n`,
    application: credentials.applicationSecret,
  };
  hasAddress = true;
  readonly calls: ProviderCalls;

  constructor(apiMs = 30_000) {
    const secretOf = (name: string): string | undefined => this.secrets[name];
    this.calls = new ProviderCalls({ secretOf, isSet: () => this.hasAddress, apiMs });
  }

  /** Follows an assignment to its end. */
  async assign(target: Target): Promise<ApiAnswer> {
    let answer = await this.calls.perform(target, assign);
    while (answer.kind === 'running') {
      answer = await this.calls.perform(target, { kind: 'progress', action: answer.action });
    }
    return answer;
  }
}

async function serve(via: Dialect, ip: string, block: string, servers = ['alpha', 'bravo']) {
  const api = new ProviderApi(via, block, servers);
  await once(api.server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => api.close());
  const endpoint = `http://127.0.0.1:${(api.server.address() as AddressInfo).port}${api.base}`;
  const application = {
    'application-key': credentials.applicationKey,
    'application-secret': 'secret://application',
  };
  const parameters = {
    ip,
    via,
    endpoint,
    token: 'secret://cloud',
    ...(via === 'ovh' && application),
  };
  const at = (server: string): Target => ({ resource, parameters, server });
  return { api, at, node: new Node() };
}

const failed = (pattern: RegExp, more: object = {}): unknown =>
  expect.objectContaining({ kind: 'failed', text: expect.stringMatching(pattern), ...more });

const everyKind: readonly (readonly [Dialect, ip: string, block: string])[] = [
  ['hetzner-cloud', '203.0.113.5/32', '203.0.113.5'],
  ['digitalocean', '203.0.113.5', '203.0.113.5'],
  ['ovh', '203.0.113.5/32', '203.0.113.4/30'],
  ['hetzner-cloud', '2001:db8:0:7::1/128', '2001:db8:0:7::/64'],
  ['digitalocean', '2001:db8::5', '2001:db8::5'],
];

describe('the clients of providers', () => {
  it.each(everyKind)('assign an address and read it back: %s, %s', async (...kind) => {
    const { api, at, node } = await serve(...kind);
    api.actionMs = 20;
    const unassigned = { kind: 'elsewhere', server: undefined };
    expect(await node.calls.perform(at('bravo'), read)).toEqual({
      kind: 'read',
      destination: unassigned,
    });
    expect(await node.assign(at('bravo'))).toEqual({ kind: 'done' });
    expect(api.holder).toBe('bravo');
    expect(await node.calls.perform(at('bravo'), read)).toMatchObject({
      destination: { kind: 'here' },
    });
    expect(await node.calls.perform(at('alpha'), read)).toMatchObject({
      destination: { kind: 'elsewhere', server: expect.stringMatching(/^(bravo|server 2)$/) },
    });
  });

  describe.each(everyKind.slice(0, 3))('%s', (...kind) => {
    const [via] = kind;

    it('needs one request for an assignment after a read', async () => {
      const { api, at, node } = await serve(...kind);
      await node.calls.perform(at('alpha'), read);
      api.requests.length = 0;
      await node.calls.perform(at('alpha'), assign);
      expect(api.requests).toMatchObject([{ method: 'POST' }]);
    });

    it('sends no assignment once the lease has removed the address, also during its look-ups', async () => {
      const { api, at, node } = await serve(...kind);
      api.intercept = async () => {
        node.hasAddress = false;
        return undefined;
      };
      expect(await node.calls.perform(at('alpha'), assign)).toEqual({ kind: 'not-held' });
      expect(api.requests.filter(({ method }) => method !== 'GET')).toEqual([]);
    });

    it('reports an action that fails, and one that another action is in the way of', async () => {
      const { api, at, node } = await serve(...kind);
      api.failsActions = true;
      expect(await node.assign(at('alpha'))).toEqual(failed(/^the assignment has failed/));
      const routed = Promise.withResolvers<void>();
      api.failsActions = false;
      api.route = () => routed.promise;
      await node.calls.perform(at('alpha'), assign);
      expect(await node.assign(at('bravo'))).toEqual(
        failed(/^HTTP status 4(09|22|23), /, { isLasting: false }),
      );
      routed.resolve();
    });

    it('waits as long as a throttling API asks, and not until the whole limit is back', async () => {
      const { api, at, node } = await serve(...kind);
      api.isThrottled = true;
      const retryAfterMs = via === 'digitalocean' ? 29_000 : undefined;
      expect(await node.calls.perform(at('alpha'), read)).toEqual(
        failed(/429, \w+: limit/, { retryAfterMs }),
      );
    });

    it('uses a new token with the next call', async () => {
      const { at, node } = await serve(...kind);
      node.secrets.cloud = 'wrong';
      expect(await node.calls.perform(at('alpha'), read)).toEqual(
        failed(/40[13]/, { isLasting: true }),
      );
      expect((await node.calls.test(at('alpha'))).fault?.fix).toMatch(/holdfast secret set cloud$/);
      node.secrets.cloud = credentials.token;
      expect(await node.calls.perform(at('alpha'), read)).toMatchObject({ kind: 'read' });
    });

    it('tests the server, the address and the right to write, and moves nothing', async () => {
      const { api, at, node } = await serve(...kind);
      api.holder = 'bravo';
      for (const server of ['alpha', 'bravo'])
        expect(await node.calls.test(at(server))).toEqual({ resource });
      expect((await node.calls.test(at('charlie'))).fault).toEqual({
        text: 'the token finds no server charlie',
        fix: expect.stringContaining('provider-server'),
      });
      const other = {
        ...at('alpha'),
        parameters: { ...at('alpha').parameters, ip: '203.0.113.9' },
      };
      expect((await node.calls.test(other)).fault?.text).toBe(
        'the token finds no floating address 203.0.113.9',
      );
      node.secrets.cloud = credentials.readToken;
      expect((await node.calls.test(at('alpha'))).fault === undefined).toBe(via === 'digitalocean');
      expect(api.requests.filter(({ method }) => method === 'POST')).toEqual([]);
    });

    it.each([
      [{ status: 502, body: '<html>Bad Gateway</html>' }, /^HTTP status 502$/],
      [{ status: 200, body: '<html>Sign in</html>' }, /without JSON$/],
      [{ status: 200, body: {} }, /without a valid /],
      [{ status: 302, body: '', headers: { location: '/elsewhere' } }, /^HTTP status 302$/],
    ])('takes %j for a failure', async (response, pattern) => {
      const { api, at, node } = await serve(...kind);
      await node.calls.perform(at('alpha'), read);
      api.intercept = async () => response;
      expect(await node.calls.perform(at('alpha'), read)).toEqual(failed(pattern));
      expect(await node.calls.perform(at('alpha'), assign)).toEqual(failed(pattern));
    });
  });

  it('finds a server by its number, and refuses a name that two have', async () => {
    const { api, at, node } = await serve('digitalocean', '203.0.113.5', '203.0.113.5', [
      'web',
      'web',
    ]);
    expect(await node.assign(at('web'))).toEqual(failed(/^2 servers have the name web$/));
    expect(await node.assign(at('3'))).toEqual(failed(/no server 3$/));
    expect(await node.assign(at('2'))).toEqual({ kind: 'done' });
    expect(api.holder).toBe('web');
  });

  it('gives up on an API that hangs, and reports one that is down', async () => {
    const { api, at, node } = await serve('hetzner-cloud', '203.0.113.5', '203.0.113.5');
    api.intercept = () => new Promise(() => {});
    expect(await new Node(50).calls.perform(at('alpha'), read)).toEqual(failed(/does not answer$/));
    api.close();
    expect(await node.calls.perform(at('alpha'), read)).toEqual(failed(/: ECONNREFUSED$/));
  });

  it('makes no call without its secret', async () => {
    const { api, at, node } = await serve('hetzner-cloud', '203.0.113.5', '203.0.113.5');
    delete node.secrets.cloud;
    expect(await node.calls.perform(at('alpha'), read)).toEqual(
      failed(/holdfast secret set cloud$/),
    );
    expect(api.requests).toEqual([]);
  });
});

describe('a program as the provider', () => {
  function program(script: string): (server: string) => Target {
    const directory = mkdtempSync(join(tmpdir(), 'provider-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const path = join(directory, 'move');
    writeFileSync(path, `#!/bin/sh\ncd ${directory}\n${script}\n`, { mode: 0o755 });
    const parameters = {
      ip: '203.0.113.5/32',
      via: 'program',
      program: path,
      token: 'secret://cloud',
    };
    return (server) => ({ resource, parameters, server });
  }

  it('gets the address, the server and the token in its environment', async () => {
    const at = program(`[ "$HOLDFAST_TOKEN" = ${credentials.token} ] || exit 1
      case $1 in read) cat "$HOLDFAST_ADDRESS" || true ;; assign) echo "$HOLDFAST_SERVER" > "$HOLDFAST_ADDRESS" ;; esac`);
    const node = new Node();
    const destinationAt = async (server: string): Promise<unknown> =>
      Object(await node.calls.perform(at(server), read)).destination;
    expect(await destinationAt('alpha')).toEqual({ kind: 'elsewhere', server: undefined });
    expect(await node.assign(at('alpha'))).toEqual({ kind: 'done' });
    expect(await destinationAt('alpha')).toEqual({ kind: 'here' });
    expect(await destinationAt('bravo')).toEqual({ kind: 'elsewhere', server: 'alpha' });
  });

  it('has its last words reported without the token', async () => {
    const at = program('echo "refused: $HOLDFAST_TOKEN" >&2; exit 3');
    expect(await new Node().assign(at('alpha'))).toEqual(failed(/exit code 3: refused: \*\*\*$/));
  });

  it('cannot put the token or control characters into the name of a server', async () => {
    const at = program(String.raw`printf 'a\033b %s\n' "$HOLDFAST_TOKEN"`);
    expect(await new Node().calls.perform(at('alpha'), read)).toMatchObject({
      destination: { server: 'a b ***' },
    });
  });
});
