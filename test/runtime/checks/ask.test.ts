import { type ChildProcess, execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { probe } from '../../../src/features/services/process/checks/probe.ts';
import { ownChecks } from '../../../src/features/services/process/checks/registrations.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { healthChecks, questionOf } from '../../../src/model/health/health-checks.ts';
import type { Finding, Question } from '../../../src/model/health/question.ts';
import { type AskedForm, readReady, readyQuestion } from '../../../src/model/health/ready-check.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { ask } from '../../../src/runtime/checks/ask.ts';
import { readHttpAnswer } from '../../../src/runtime/checks/http-answer.ts';
import { instanceProblem } from '../../../src/runtime/checks/instance-check.ts';
import { RealServers } from './real-servers.ts';

let servers: RealServers;

/** `$http` is that port, `$dir` the directory. */
function filled(line: string): string {
  const values: Readonly<Record<string, unknown>> = { ...servers.ports, dir: servers.directory };
  return line.replace(/\$([a-z]+)/g, (_, name: string) => String(values[name]));
}

/** The question of a line of `health:`. The machine may be busy, so the time is long. */
function question(line: string, address = '127.0.0.1', timeoutMs = 30_000): Question {
  const health = filled(line);
  const read = readConfig(
    `cluster: shop\nresources:\n  web:\n    agent: systemd:nginx\n    health: ${health}`,
  );
  const [check] = read.kind === 'valid' ? healthChecks(read.config) : [];
  if (check === undefined) throw new Error(JSON.stringify(read));
  return { ...questionOf(check, address), timeoutMs };
}

function words(finding: Finding): string {
  return finding.kind === 'passed' ? 'passed' : `${finding.kind} ${finding.cause}: ${finding.text}`;
}

const found = async (...asked: Parameters<typeof question>): Promise<string> =>
  words(await ask(question(...asked)));

async function whileStopped(server: ChildProcess, work: () => Promise<void>): Promise<void> {
  server.kill('SIGSTOP');
  await work().finally(() => server.kill('SIGCONT'));
}

beforeAll(async () => {
  servers = await RealServers.start();
  for (const line of [':$http/', 'dns://:$dns'])
    await vi.waitUntil(async () => (await found(line)) === 'passed', 60_000);
});
afterAll(() => servers.end());

describe.each(['127.0.0.1', '::1'])('a check of %s', (address) => {
  test.each([
    ['$http', 'passed'],
    ['$https', 'passed'],
    ['$closed', 'failed refused: connection refused'],
    [':$http/moved', 'passed'],
    [':$http/large', 'passed'],
    [':$http/broken', 'failed status: HTTP status 500'],
    [':$http/nothing', 'failed closed: connection closed without an answer'],
    [':$http/users', 'failed status: HTTP status 401'],
    ['http://me:p%40ss@:$http/users', 'passed'],
    ['{ check: ":$http/users", status: "200, 4xx" }', 'passed'],
    ['{ check: ":$http/moved", status: 200 }', 'failed status: HTTP status 302'],
    ['{ check: "http://shop.example:$http/", text: "grüße from shop.example:$http" }', 'passed'],
    ['{ check: ":$http/chunks", text: in chunks }', 'passed'],
    [
      '{ check: ":$http/chunks", text: "0" }',
      'failed text: the answer does not contain the expected text',
    ],
    [
      '{ check: ":$http/large", text: end }',
      'failed text: the first 64 KiB of the answer do not contain the expected text',
    ],
    ['unix:$dir/socket', 'passed'],
    ['unix:$dir/none', 'failed refused: the socket does not exist'],
    ['https://:$https/', 'passed'],
    ['https://:$http/', 'failed protocol: TLS: wrong version number'],
    ['https://:$expired/', 'failed certificate: certificate expired on 2021-02-03T04:05:06Z'],
    ['{ check: "https://:$expired/", verify: false }', 'passed'],
    [
      'https://shop.example:$https/',
      'failed certificate: certificate is not signed by a trusted CA',
    ],
    ['{ check: "https://shop.example:$https/", ca: $dir/ca.pem }', 'passed'],
    ['{ check: "https://:$https/", ca: $dir/ca.pem }', 'passed'],
    [
      '{ check: "https://:$https/", host: other.example, ca: $dir/ca.pem }',
      'failed certificate: certificate is not for other.example',
    ],
    [
      '{ check: "https://shop.example:$expired/", ca: $dir/ca.pem }',
      'failed certificate: certificate expired on 2021-02-03T04:05:06Z',
    ],
    [
      '{ check: "https://:$https/", ca: /no/ca.pem }',
      'unasked unusable: the CA file /no/ca.pem cannot be read (ENOENT)',
    ],
    ['dns://example.org:$dns', 'passed'],
    ['dns://:$dns/example.org?type=MX', 'failed text: DNS has no MX record for example.org'],
    ['dns://:$dns/no.example.org', 'failed status: DNS answer NXDOMAIN for no.example.org'],
    ['dns://:$dns/example.net', 'failed status: DNS answer REFUSED for example.net'],
    ['dns://:$closed', 'failed refused: connection refused'],
    ['test -n "$HOLDFAST_ADDRESS"', 'passed'],
    ['echo no disk >&2; exit 3', 'failed status: exit code 3: no disk'],
    ['no-such-program', expect.stringMatching(/^unasked unusable: exit code 127: .*not found/)],
  ])('%s: %s', async (line, expected) => {
    expect(await found(line, address)).toEqual(expected);
  });
});

describe('a server that hangs', () => {
  // On a busy machine this process may stall, which is another finding.
  const untilJudged = async (line: string): Promise<string> => {
    for (;;) {
      const text = await found(line, '127.0.0.1', 100);
      if (!text.startsWith('unasked stalled')) return text;
    }
  };
  const silent = 'failed no-answer: no answer within 100ms';

  test('fails each form, although its kernel completes the connections', async () => {
    await whileStopped(servers.nginx, async () => {
      const lines = ['$http', ':$http/', 'https://:$https/', 'sleep 60'];
      expect(await Promise.all(lines.map(untilJudged))).toEqual(lines.map(() => silent));
      expect(await found('{ check: $http, connect-only: true }')).toBe('passed');
    });
    await whileStopped(servers.dnsmasq, async () =>
      expect(await untilJudged('dns://:$dns')).toBe(silent),
    );
  });

  test('has no connection once its accept queue is full', async () => {
    await whileStopped(servers.nginx, async () => {
      await expect
        .poll(() => untilJudged('$narrow'))
        .toBe('failed no-connection: no connection within 100ms');
    });
  });

  test('is not accused by a node that stalled itself', async () => {
    await whileStopped(servers.nginx, async () => {
      const finding = found(':$http/', '127.0.0.1', 100);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 250);
      expect(await finding).toMatch(/^unasked stalled/);
    });
  });

  test('does not delay a check that is cancelled', async () => {
    await whileStopped(servers.nginx, async () => {
      const finding = await ask(question(':$http/'), AbortSignal.timeout(10));
      expect(words(finding)).toBe('unasked cancelled: cancelled');
    });
  });
});

test('checks leave no descriptors, no pile in TIME_WAIT, and no lines in the logs of clients and errors', async () => {
  const { http, https } = servers.ports;
  const filter = [http, https].map((port) => `sport = :${port} or dport = :${port}`).join(' or ');
  const socketsIn = (...states: readonly string[]): number => {
    const argv = ['-Htn', ...states.flatMap((state) => ['state', state]), `( ${filter} )`];
    return execFileSync('ss', argv, { encoding: 'utf8' }).split('\n').length - 1;
  };
  const waiting = (): number => socketsIn('time-wait');
  // Real checks have a pause in which the server closes the last connection. Only then its port can be used again.
  const untilClosed = (): Promise<unknown> =>
    vi.waitUntil(() => socketsIn('fin-wait-1', 'fin-wait-2') === 0, {
      timeout: 60_000,
      interval: 5,
    });
  const descriptors = (): number => readdirSync('/proc/self/fd').length;
  const before = {
    waiting: waiting(),
    descriptors: descriptors(),
    errors: servers.read('error.log'),
    clients: servers.read('clients.log'),
  };
  for (const line of [
    '$http',
    '{ check: $http, connect-only: true }',
    ':$http/',
    'https://:$https/',
    'dns://:$dns',
  ]) {
    const asked = question(line);
    for (let i = 0; i < 15; i++) {
      expect(words(await ask(asked))).toBe('passed');
      if (asked.kind === 'port') await untilClosed();
    }
    expect(waiting() - before.waiting, line).toBeLessThan(10);
  }
  await expect.poll(descriptors).toBeLessThanOrEqual(before.descriptors);
  expect(servers.read('all.log')).toContain('"holdfast-health"');
  expect(servers.read('clients.log')).toBe(before.clients);
  expect(servers.read('error.log')).toBe(before.errors);
});

describe('a node that cannot ask does not accuse the service', () => {
  /** Asks in another process, which has run `first` before. */
  const foundBy = (
    prefix: readonly string[],
    first: string,
    address: string,
  ): readonly string[] => {
    const questions = ['$http', ':$http/', 'dns://:$dns'].map((line) => question(line, address));
    const script = `import { ask } from ${JSON.stringify(join(import.meta.dirname, '../../../src/runtime/checks/ask.ts'))};
      import { openSync, writeSync } from 'node:fs';
      ${first}
      for (const question of ${JSON.stringify(questions)}) writeSync(1, JSON.stringify(await ask(question)) + '\\n');`;
    const [program = '', ...args] = [
      ...prefix,
      process.execPath,
      '--input-type=module',
      '-e',
      script,
    ];
    const lines = execFileSync(program, args, { encoding: 'utf8' }).trim().split('\n');
    return [...new Set(lines.map((line) => words(JSON.parse(line))))];
  };

  test('without a route', () => {
    expect(foundBy(['unshare', '-rn'], '', '192.0.2.10')).toEqual([
      'unasked no-route: this node has no route to it',
    ]);
  });

  test('without file descriptors', () => {
    const fill = "try { for (;;) openSync('/dev/null'); } catch {}";
    expect(foundBy(['prlimit', '--nofile=64'], fill, '127.0.0.1')).toEqual([
      'unasked exhausted: this node has no free file descriptor',
    ]);
  });
});

test('a header with a line break is not sent', async () => {
  const to = { host: '127.0.0.1', port: servers.ports.http };
  const finding = await ask({
    kind: 'http',
    to,
    path: '/',
    headers: { a: 'b\r\nc: d' },
    timeoutMs: 1000,
  });
  expect(words(finding)).toBe('unasked unusable: the request has an invalid character');
});

test('an answer is read however it is cut, and other protocols are recognised', () => {
  const whole =
    'HTTP/1.1 103 Early\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhe\r\n3;x\r\nllo\r\n0\r\n';
  for (let length = 0; length < whole.length; length++) {
    const part = readHttpAnswer(whole.slice(0, length), false);
    expect(
      part === undefined ||
        (part !== 'foreign' && !part.isComplete && 'hello'.startsWith(part.body)),
    ).toBe(true);
  }
  expect(readHttpAnswer(whole, false)).toEqual({
    status: 200,
    phrase: 'OK',
    body: 'hello',
    isComplete: true,
  });
  expect(readHttpAnswer('SSH-2.0-OpenSSH_9.2\r\n', false)).toBe('foreign');
  expect(readHttpAnswer(`HTTP/1.1 200 OK\r\n${'a: b\r\n'.repeat(20_000)}`, false)).toBe('foreign');
});

test.each(['$http', ':$http/'])('an answer to %s after its timeout is passed on', async (line) => {
  const { promise, resolve: take } = Promise.withResolvers<Finding>();
  const stop = new AbortController();
  await whileStopped(servers.nginx, async () => {
    const first = await ask(question(line, '127.0.0.1', 300), stop.signal, {
      withinMs: 30_000,
      take,
    });
    expect(first.kind).not.toBe('passed');
    stop.abort();
  });
  expect(words(await promise)).toBe('passed');
});

async function serviceStatus(line: string, at = '$closed') {
  const service = `{ at: ["127.0.0.1:${at}"], check: { timeout: 30s, check: ${line} } }`;
  const read = readConfig(filled(`cluster: shop\nservices:\n  web: ${service}`));
  const { at: [address] = [], check } = (read.kind === 'valid' && read.config.services?.[0]) || {};
  if (!address || !check) throw new Error(JSON.stringify(read));
  const node = nodeId('alpha');
  const probes = [{ service: 'web', ...address, nodes: [node], check }];
  const kind = ownChecks(node, { nodes: [], instances: [], probes }, [])[0]?.order.kind;
  return kind?.kind === 'line' && (await probe(kind, () => true)).status;
}

test.each([
  [':$http', true],
  ['tcp://:$closed', false],
  [':$http/moved', true],
  ['http://:$http/broken', false],
  ['https://:$https/', true],
  ['https://:$expired/', false],
  ['dns://:$dns/example.org', true],
  ['dns://:$dns/example.org?type=MX', false],
])('%s has the same result in health, in ready and for a service', async (line, passes) => {
  const ready = await ask(readyQuestion(readReady(filled(line)) as AskedForm, 30_000));
  expect(words(ready)).toBe(await found(line));
  expect(ready.kind).toBe(passes ? 'passed' : 'failed');
  expect(await serviceStatus(`"${line}"`)).toBe(passes ? 'passing' : 'critical');
});

test('a service is asked at its own port, with the settings of its check', async () => {
  expect(await serviceStatus('/broken, status: 500', '$http')).toBe('passing');
  expect(await serviceStatus('https, host: shop.example', '$https')).toBe('critical');
  expect(await serviceStatus('https, host: shop.example, ca: $dir/ca.pem', '$https')).toBe(
    'passing',
  );
});

test.each([
  [':$http/broken', { status: '500' }, true],
  [':$http/', { text: 'not in the body' }, false],
  ['https://:$https/', { host: 'shop.example' }, false],
  ['https://127.0.0.1:$https/', { host: 'shop.example', ca: '$dir/ca.pem' }, true],
  ['https://127.0.0.1:$expired/', { verify: 'no' }, true],
])('a process and a container ask %s with %o', async (line, settings, passes) => {
  for (const [kind, name] of Object.entries({ process: 'ready', container: 'health' })) {
    const entries = Object.entries(settings).map(([key, text]) => [`${name}-${key}`, filled(text)]);
    const operation = { agent: { kind }, parameters: Object.fromEntries(entries) } as Operation;
    const form = readReady(filled(line)) as AskedForm;
    const limits = { timeoutMs: 30_000, signal: undefined };
    const problem = await instanceProblem({} as never, operation, form, limits, {} as never);
    expect(problem === undefined, problem).toBe(passes);
  }
});
