import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { sendAlert } from '../../../../src/features/alerts/host/alert-sender.ts';
import { formatTime } from '../../../../src/features/alerts/host/pacemaker-variables.ts';
import {
  type AlertChannel,
  type AlertNotification,
  alertDefaults,
} from '../../../../src/features/alerts/model.ts';
import type { Happening } from '../../../../src/model/event.ts';
import { instanceId, nodeId } from '../../../../src/model/ids.ts';
import { removeScratch } from '../../../remove-scratch.ts';

const alpha = nodeId('alpha');
const web = instanceId('web');
const atMs = Date.UTC(2026, 11, 18, 15, 4, 5, 67);
const died: Extract<Happening, { readonly kind: 'failed' }> = {
  kind: 'failed',
  instance: web,
  node: alpha,
  action: 'exit',
  exitCode: 1,
  text: 'exit code 1',
};

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-alert-'));
});
afterEach(() => removeScratch(directory));

function notification(
  channel: AlertChannel,
  whats: readonly Happening[],
  over: Partial<AlertNotification['alert']> = {},
): AlertNotification {
  const alert = { id: 'ops', channel, on: alertDefaults.on, parameters: {}, secrets: {} };
  const times = { timeoutMs: 5000, giveUpMs: 60_000 };
  const events = whats.map((what, i) => ({ number: i + 7, index: i + 7, atMs, what }));
  return { id: 1, cluster: 'demo', alert: { ...alert, ...times, ...over }, events };
}

function program(name: string, text: string): string {
  const file = join(directory, name);
  writeFileSync(file, text);
  chmodSync(file, 0o755);
  return file;
}

const script = (file: string, to: readonly string[] = []): AlertChannel => ({
  kind: 'script',
  file,
  to,
  timeFormat: '%s',
});

describe('scripts', () => {
  /** As Pacemaker's own sample agents read their environment. */
  const agent = `#!/bin/sh
set -u
case "$CRM_alert_kind" in
  node) echo "$CRM_alert_node is $CRM_alert_desc" ;;
  fencing) echo "$CRM_alert_task $CRM_alert_node: $CRM_alert_rc" ;;
  resource)
    [ "$CRM_alert_interval" = 0 ] || printf 'every %s ' "$CRM_alert_interval"
    echo "$CRM_alert_task $CRM_alert_rsc on $CRM_alert_node: $CRM_alert_desc $CRM_alert_rc $CRM_alert_target_rc $CRM_alert_status $CRM_alert_exec_time" ;;
  *) echo "unknown $CRM_alert_kind" ;;
esac >> "$CRM_alert_recipient"
echo "$CRM_alert_version $CRM_alert_node_sequence $CRM_alert_timestamp $CRM_alert_timestamp_epoch \${colour:-none} \${pin:-none}" >> "$CRM_alert_recipient.more"
`;

  test('alert agents of Pacemaker find what they know, once for each recipient', async () => {
    const to = [join(directory, 'a'), join(directory, 'b')];
    const pin = join(directory, 'pin');
    writeFileSync(pin, '4711\n', { mode: 0o600 });
    const whats: readonly Happening[] = [
      { kind: 'node-lost', node: alpha, incarnation: 3 },
      { kind: 'node-joined', node: alpha, incarnation: 4 },
      { kind: 'fence-done', node: alpha, device: 'ipmi', action: 'off', text: 'off' },
      {
        kind: 'done',
        order: 1,
        action: 'start',
        instance: web,
        node: alpha,
        outcome: 'started',
        durationMs: 12.4,
      },
      died,
    ];
    const more = { parameters: { colour: 'red' }, secrets: { pin } };
    const result = await sendAlert(notification(script(program('agent', agent), to), whats, more));
    expect(result).toEqual({ succeeded: true, reason: '', left: [] });
    for (const file of to) {
      expect(readFileSync(file, 'utf8').trim().split('\n')).toEqual([
        'alpha is lost',
        'alpha is member',
        'off alpha: 0',
        'start web on alpha: ok 0 0 0 12',
        'every 10000 monitor web on alpha: not running 7 0 0 0',
      ]);
    }
    const [line = ''] = readFileSync(`${to[0]}.more`, 'utf8').split('\n');
    const seconds = Math.floor(atMs / 1000);
    expect(line).toMatch(new RegExp(`^2\\.\\d.* 7 ${seconds} ${seconds} red 4711$`));
  });

  test('find the commands of Pacemaker in their PATH, as its samples expect', async () => {
    const commandDirectory = join(directory, 'commands');
    mkdirSync(commandDirectory);
    program('commands/crm_attribute', '#!/bin/sh\necho demo\n');
    const file = program(
      'asks',
      '#!/bin/sh\ncrm_attribute -n cluster-name > "$CRM_alert_recipient"\n',
    );
    const to = join(directory, 'name');
    const result = await sendAlert(notification(script(file, [to]), [died]), { commandDirectory });
    expect(result).toMatchObject({ succeeded: true });
    expect(readFileSync(to, 'utf8')).toBe('demo\n');
  });

  test('who cannot be told is named, and tried again without the others', async () => {
    const to = [join(directory, 'good'), join(directory, 'later/bad')];
    const file = program('each', '#!/bin/sh\necho told >> "$CRM_alert_recipient"\n');
    const first = notification(script(file, to), [died]);
    const result = await sendAlert(first);
    expect(result).toMatchObject({ succeeded: true, left: [to[1]] });
    expect(result.reason).toMatch(/later\/bad: .*each ended with exit code/);
    const rest = { ...first, only: result.left };
    expect(await sendAlert(rest)).toMatchObject({ succeeded: false });
    mkdirSync(join(directory, 'later'));
    expect(await sendAlert(rest)).toEqual({ succeeded: true, reason: '', left: [] });
    expect(to.map((path) => readFileSync(path, 'utf8'))).toEqual(['told\n', 'told\n']);
  });

  test('what fails says why, and what others can change is not run', async () => {
    const reasonOf = async (file: string, over = {}): Promise<string> =>
      (await sendAlert(notification(script(file), [died], over))).reason;
    expect(await reasonOf(program('no', '#!/bin/sh\necho no such host >&2; exit 3\n'))).toMatch(
      /no ended with exit code 3: no such host$/,
    );
    const slow = program('slow', '#!/bin/sh\nsleep 60\n');
    expect(await reasonOf(slow, { timeoutMs: 100 })).toMatch(/did not end within 0.1 s/);
    expect(await reasonOf(join(directory, 'none'))).toMatch(/is missing on this node/);
    chmodSync(slow, 0o777);
    expect(await reasonOf(slow)).toMatch(/can be changed by users other than root/);
    mkdirSync(join(directory, 'open'));
    chmodSync(join(directory, 'open'), 0o777);
    expect(await reasonOf(program('open/x', '#!/bin/sh\n'))).toMatch(
      /open can be changed by users other than root/,
    );
    // A link, such as /bin, has all permissions itself, so its target counts.
    symlinkSync('open', join(directory, 'link'));
    expect(await reasonOf(join(directory, 'link/x'))).toMatch(/link can be changed by users/);
    chmodSync(join(directory, 'open'), 0o755);
    expect(await reasonOf(join(directory, 'link/x'))).toBe('');
    const secrets = { pin: join(directory, 'pin') };
    writeFileSync(secrets.pin, 'x', { mode: 0o644 });
    expect(await reasonOf(program('ok', '#!/bin/sh\n'), { secrets })).toMatch(/others can read it/);
  });
});

test('a letter has the worst in its subject, all events in it, and no line that an agent made up', async () => {
  const sendmail = program(
    'sendmail',
    `#!/bin/sh\necho "$@" > ${directory}/to\ncat > ${directory}/letter\n`,
  );
  const channel = { kind: 'mail', to: ['ops@example.org', 'root'] } as const;
  const evil = { ...died, action: 'start', text: 'x\nBcc: all@example.org\n\nhm' } as const;
  const whats: readonly Happening[] = [{ kind: 'node-joined', node: alpha, incarnation: 4 }, evil];
  const places = { sendmail };
  expect(await sendAlert(notification(channel, whats), places)).toMatchObject({ succeeded: true });
  expect(readFileSync(join(directory, 'to'), 'utf8')).toBe('-i -- ops@example.org root\n');
  const letter = readFileSync(join(directory, 'letter'), 'utf8');
  expect(letter).toContain(
    'Subject: [demo] start of web failed on alpha (exit code 1): x Bcc: all@example.org hm (and 1 more)\n',
  );
  expect(letter).not.toMatch(/^Bcc/m);
  expect(letter).toMatch(/^2026-12-18T15:04:05.067Z {2}alpha joined/m);
  const missing = await sendAlert(notification(channel, whats), {
    sendmail: join(directory, 'none'),
  });
  expect(missing.reason).toMatch(/install a mail agent/);
  const greek = { ...died, text: 'δεν τρέχει '.repeat(9) };
  await sendAlert(notification(channel, [greek]), places);
  const [, subject = ''] =
    /^Subject: ((?:.*\n )*.*)$/m.exec(readFileSync(join(directory, 'letter'), 'utf8')) ?? [];
  const words = subject.split('\n ').map((word) => /^=\?utf-8\?B\?(.*)\?=$/.exec(word)?.[1] ?? '');
  expect(words.map((word) => Buffer.from(word, 'base64').toString()).join('')).toMatch(
    /δεν τρέχει δεν/,
  );
  expect(Math.max(...subject.split('\n').map((line) => line.length))).toBeLessThan(78);
});

describe('webhooks', () => {
  let server: Server;
  let status = 204;
  /** What the receiver says of a body: `undefined` where it takes it. */
  let refusal: (body: string) => string | undefined;
  const got: { readonly headers: unknown; readonly body: string }[] = [];
  let address: string;

  beforeEach(async () => {
    got.length = 0;
    status = 204;
    refusal = () => undefined;
    server = createServer((request, response) => {
      let body = '';
      request.on('data', (piece) => {
        body += piece;
      });
      request.on('end', () => {
        got.push({ headers: request.headers, body });
        const complaint = refusal(body);
        if (complaint !== undefined) response.writeHead(400).end(complaint);
        else if (status !== 0) response.writeHead(status).end();
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/T0/s3cret`;
  });
  afterEach(() => {
    server.closeAllConnections();
    server.close();
  });

  test('get a text for people and the event for programs, with secrets from files', async () => {
    const file = join(directory, 'address');
    const token = join(directory, 'token');
    writeFileSync(file, `${address}\n`, { mode: 0o600 });
    writeFileSync(token, 'Bearer abc\n', { mode: 0o600 });
    const channel = { kind: 'webhook', webhook: file } as const;
    const result = await sendAlert(
      notification(channel, [died], { secrets: { authorization: token } }),
    );
    expect(result.succeeded).toBe(true);
    expect(got[0]?.headers).toMatchObject({ authorization: 'Bearer abc' });
    expect(JSON.parse(got[0]?.body ?? '')).toMatchObject({
      text: 'demo: web died on alpha: exit code 1',
      kind: 'resource',
      event: { number: 7, what: { kind: 'failed' } },
    });
  });

  test('that refuse fields which they do not know get the text alone, from then on at first', async () => {
    // As Google Chat answers.
    refusal = (body) =>
      body.includes('"version"')
        ? '{"error":{"code":400,"message":"Invalid JSON payload received. Unknown name \\"version\\": Cannot find field."}}'
        : undefined;
    const channel = { kind: 'webhook', webhook: address } as const;
    expect((await sendAlert(notification(channel, [died]))).succeeded).toBe(true);
    expect((await sendAlert(notification(channel, [died]))).succeeded).toBe(true);
    expect(got.map(({ body }) => Object.keys(JSON.parse(body)).length)).toEqual([5, 1, 1]);
    expect(JSON.parse(got[1]?.body ?? '')).toEqual({
      text: 'demo: web died on alpha: exit code 1',
    });
  });

  test('that refuse for another reason get the whole event again', async () => {
    refusal = () => 'the queue is full';
    const result = await sendAlert(notification({ kind: 'webhook', webhook: address }, [died]));
    expect(result).toMatchObject({ succeeded: false });
    expect(result.reason).toMatch(/answered with status 400$/);
    expect(got).toHaveLength(1);
  });

  test('that fail say why, and never tell the address', async () => {
    // Long where an answer is awaited: the machine may be busy.
    const reasonOf = async (webhook: string, timeoutMs = 30_000): Promise<string> =>
      (await sendAlert(notification({ kind: 'webhook', webhook }, [died], { timeoutMs }))).reason;
    status = 410;
    expect(await reasonOf(address)).toMatch(/^127.0.0.1:\d+ answered with status 410$/);
    status = 0;
    expect(await reasonOf(address, 300)).toMatch(/^127.0.0.1:\d+ did not answer within 0.3 s$/);
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
    expect(await reasonOf(address)).toMatch(/ECONNREFUSED/);
    expect(await reasonOf(address)).not.toContain('s3cret');
  });
});

test('syslog that nobody takes is a failure, with what logger says', async () => {
  const channel = { kind: 'syslog', facility: 'daemon', to: ['no.such.host.invalid:514'] } as const;
  const { succeeded, reason } = await sendAlert(notification(channel, [died]));
  expect(succeeded).toBe(false);
  expect(reason).toMatch(/^logger ended with exit code 1: .*no\.such\.host/);
});

test('times are written as old alerts want them', () => {
  const local = new Date(2026, 0, 2, 3, 4, 5, 67).getTime();
  expect(formatTime(local, '%Y-%m-%d,%H:%M:%S.%01N')).toBe('2026-01-02,03:04:05.0');
  expect(formatTime(local, '%F %T.%06N %% %Q')).toBe('2026-01-02 03:04:05.067000 % %Q');
});
