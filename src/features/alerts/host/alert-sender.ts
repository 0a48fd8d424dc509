import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { endText } from '../../../base/program-end.ts';
import { type ClusterEvent, type Happening, UNREPORTED } from '../../../model/event.ts';
import { happeningText } from '../../../model/event-text.ts';
import { utcText } from '../../../model/text/utc-time.ts';
import { type WebAnswer, webRequest } from '../../../runtime/net/web-request.ts';
import { standInEnvironment } from '../../../runtime/resources/stand-in-environment.ts';
import { type ProgramOptions, programPath, runProgram } from '../../../runtime/run-program.ts';
import { secretFile } from '../../../runtime/stored-secrets.ts';
import { isProgram, UserPaths } from '../../../runtime/user-paths/user-paths.ts';
import {
  type AlertChannel,
  type AlertNotification,
  type AlertResult,
  alertKindOf,
  webhookPlace,
} from '../model.ts';
import { pacemakerVariables } from './pacemaker-variables.ts';

type Of<K extends AlertChannel['kind']> = AlertNotification & {
  readonly alert: { readonly channel: Extract<AlertChannel, { readonly kind: K }> };
};

/** The standard path of all mail servers. */
const usualSendmail = '/usr/sbin/sendmail';

export interface AlertPlaces {
  readonly sendmail?: string;
  /** Put in front of the PATH of scripts: the commands of Pacemaker that its samples call. */
  readonly commandDirectory?: string | undefined;
}

const VARIABLE_MAX = 30_000;

/** Events for the subject, the worst first. */
const urgent: readonly Happening['kind'][] = [
  'node-lost',
  'fence-failed',
  'unanswered',
  'update-halted',
  'failed',
  'forced',
  'node-down',
  'stopped-by-hand',
  'degraded',
  'fitness',
  'coordination-fails',
  'alert-failed',
];

const SUBJECT_MAX = 120;

/** Chats that are known to refuse a message with fields that they do not know. */
const strictHosts: readonly string[] = ['chat.googleapis.com'];

/** How receivers say that a field is unknown to them: Google's APIs, pydantic, JSON Schema, Go, Jackson. */
const unknownField =
  /unknown (?:name|field|key|propert)|unrecognized|extra (?:fields|inputs)|additional propert|unexpected (?:field|key|propert)|not allowed/i;

/** Addresses that have refused the whole event and taken its text. */
const strict = new Set<string>();

/** A problem that an administrator must fix; its message is the reason. */
class AlertError extends Error {
  override readonly name = 'AlertError';
}

/** Sends events through the channel of an alert. Never rejects: a failure is a result with its reason. */
export async function sendAlert(
  notification: AlertNotification,
  { sendmail = usualSendmail, commandDirectory }: AlertPlaces = {},
): Promise<AlertResult> {
  try {
    const { channel, parameters, secrets } = notification.alert;
    const paths = new UserPaths(notification.alert.timeoutMs);
    const settings = { ...parameters, ...(await readSecrets(secrets, paths)) };
    let undelivered: Undelivered = none;
    switch (channel.kind) {
      case 'script':
        undelivered = await runScript(notification as Of<'script'>, {
          ...standInEnvironment(commandDirectory, programPath),
          ...settings,
        });
        break;
      case 'mail':
        await sendMail(notification as Of<'mail'>, sendmail);
        break;
      case 'webhook':
        await postEvent(notification, await addressOf(channel.webhook, paths), settings);
        break;
      case 'syslog':
        undelivered = await writeSyslog(notification as Of<'syslog'>);
        break;
    }
    return { succeeded: true, reason: shownReason(undelivered.why), left: undelivered.left };
  } catch (error) {
    return { succeeded: false, reason: shownReason(wordsOf(error)) };
  }
}

const wordsOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

const shownReason = (words: string): string => words.replace(/\p{C}+/gu, ' ').slice(0, 300);

interface Undelivered {
  readonly left: readonly string[];
  readonly why: string;
}

const none: Undelivered = { left: [], why: '' };

/**
 * Notifies all recipients, even if some fail: notifying all again would flood the others. Throws if
 * no recipient was notified. `only`: the recipients that failed before.
 */
async function notifyEach(
  recipients: readonly string[],
  only: readonly string[] | undefined,
  notify: (recipient: string) => Promise<void>,
): Promise<Undelivered> {
  const all = recipients.length === 0 ? [''] : recipients;
  const due = only === undefined ? all : all.filter((recipient) => only.includes(recipient));
  const failures: { readonly recipient: string; readonly words: string }[] = [];
  for (const recipient of due) {
    try {
      await notify(recipient);
    } catch (error) {
      const words = all.length === 1 ? wordsOf(error) : `${recipient}: ${wordsOf(error)}`;
      failures.push({ recipient, words });
    }
  }
  const why = failures.map(({ words }) => words).join('; ');
  if (failures.length > 0 && failures.length === due.length) throw new AlertError(why);
  return { left: failures.map(({ recipient }) => recipient), why };
}

async function readSecrets(
  secrets: Readonly<Record<string, string>>,
  paths: UserPaths,
): Promise<Readonly<Record<string, string>>> {
  const read = Object.entries(secrets).map(async ([name, file]) => [
    name,
    await secretIn(secretFile(file), paths),
  ]);
  return Object.fromEntries(await Promise.all(read));
}

const secretIn = async (file: string, paths: UserPaths): Promise<string> =>
  String(await paths.readSecret(file))
    .replace(/^\ufeff/, '')
    .trimEnd();

async function addressOf(webhook: string, paths: UserPaths): Promise<string> {
  return webhook.startsWith('/') ? await secretIn(webhook, paths) : webhook;
}

async function runScript(
  { alert, events, only }: Of<'script'>,
  settings: Readonly<Record<string, string>>,
): Promise<Undelivered> {
  const { file, to, timeFormat } = alert.channel;
  await checkScript(file, new UserPaths(alert.timeoutMs));
  return await notifyEach(to, only, async (recipient) => {
    for (const event of events) {
      const all = { ...settings, ...pacemakerVariables(event, recipient, timeFormat) };
      const env = Object.fromEntries(
        Object.entries(all).map(([key, text]) => [key, bounded(text)]),
      );
      await run([file], { env, timeoutMs: alert.timeoutMs });
    }
  });
}

/** Bounded to the size that the kernel takes as a variable: an event that it refused would hold up all after it. */
function bounded(text: string): string {
  return text.replaceAll('\0', '').slice(0, VARIABLE_MAX);
}

/** Root runs it, so none else may be able to change it. */
async function checkScript(file: string, paths: UserPaths): Promise<void> {
  const found = await paths.stat(file);
  if (found === undefined) throw new AlertError(`${file} is missing on this node`);
  if (!isProgram(found)) {
    throw new AlertError(`${file} is not executable: chmod +x ${file}`);
  }
  for (const path of [file, dirname(file)]) {
    const target = path === file ? found : await paths.stat(path);
    // The directory may be a link, such as /bin. Its mode says nothing, but its owner can replace it.
    const link = path === file ? found : await paths.lstat(path);
    const { mode = 0 } = target ?? {};
    const isOthers = [target?.uid, link?.uid].some((it) => it !== 0 && it !== process.geteuid?.());
    if (isOthers || (mode & 0o022) !== 0) {
      throw new AlertError(`${path} can be changed by users other than root, so it is not run`);
    }
  }
}

async function sendMail(notification: Of<'mail'>, sendmail: string): Promise<void> {
  if (!existsSync(sendmail)) {
    throw new AlertError(`${sendmail} is missing: install a mail agent, such as msmtp-mta`);
  }
  const { channel, timeoutMs } = notification.alert;
  const input = mailMessage(notification, channel.to);
  await run([sendmail, '-i', '--', ...channel.to], { input, timeoutMs });
}

const errors: readonly Happening['kind'][] = ['node-lost', 'failed', 'fence-failed', 'forced'];

async function writeSyslog({ alert, events, cluster, only }: Of<'syslog'>): Promise<Undelivered> {
  const { facility, to } = alert.channel;
  return await notifyEach(to, only, async (host) => {
    const [name = '', port = '514'] = host.split(/:(?=\d+$)/);
    const where = host === '' ? ['--socket-errors=on'] : ['-d', '-n', name, '-P', port];
    for (const event of events) {
      const priority = `${facility}.${errors.includes(event.what.kind) ? 'err' : 'notice'}`;
      const text = `${cluster}: ${lineOf(event)}`;
      const argv = ['logger', ...where, '-t', 'holdfast', '-p', priority, '--', text];
      await run(argv, { timeoutMs: alert.timeoutMs });
    }
  });
}

function lineOf(event: ClusterEvent): string {
  return happeningText(event.what).replace(/\p{C}+/gu, ' ');
}

async function run(argv: readonly string[], options: ProgramOptions): Promise<void> {
  const end = await runProgram(argv, { ...options, endsWithParent: true });
  if (end.exitCode !== 0) throw new AlertError(endText(end));
}

/** A letter with some events, as sendmail(8) reads it. */
function mailMessage({ cluster, events }: AlertNotification, to: readonly string[]): string {
  const texts = events.map(({ what }) => plain(happeningText(what)));
  const ranks = events.map(({ what }) => urgent.indexOf(what.kind));
  const worst = Math.min(...ranks.filter((rank) => rank >= 0));
  const first = texts[Math.max(0, ranks.indexOf(worst))] ?? '';
  const others = events.length > 1 ? ` (and ${events.length - 1} more)` : '';
  const number = events[0]?.number ?? UNREPORTED;
  const subject = `[${cluster}] ${first.slice(0, SUBJECT_MAX)}${others}`;
  return [
    `To: ${to.join(', ')}`,
    `Subject: ${headerText(subject)}`,
    'Auto-Submitted: auto-generated',
    'MIME-Version: 1.0',
    'Content-Type: text/plain; charset=utf-8',
    'Content-Transfer-Encoding: 8bit',
    '',
    ...events.map(({ atMs }, i) => `${utcText(atMs)}  ${texts[i]}`),
    '',
    'Current state: holdfast status',
    `All events: holdfast events${number === UNREPORTED ? '' : ` --after ${number - 1}`}`,
    '',
  ].join('\n');
}

/** The output of agents is untrusted: no character of it may begin a new line. */
function plain(text: string): string {
  return text.replace(/[\p{C}\p{Zl}\p{Zp}]+/gu, ' ');
}

function headerText(text: string): string {
  if (/^[\x20-\x7e]*$/.test(text)) return text;
  // RFC 2047: pieces of at most 75 characters, none of which cuts a character in two.
  const pieces: string[] = [''];
  for (const character of text) {
    const last = pieces.at(-1) ?? '';
    if (Buffer.byteLength(last + character) > 45) pieces.push(character);
    else pieces[pieces.length - 1] = last + character;
  }
  return pieces.map((piece) => `=?utf-8?B?${Buffer.from(piece).toString('base64')}?=`).join('\n ');
}

/**
 * Posts each event as JSON. `text` is what chats such as Slack, Mattermost and Google Chat show; the rest is for programs,
 * and is left out for receivers that refuse it. Rejects with the reason, which never names the address: it may be a secret.
 */
async function postEvent(
  { cluster, events, alert }: AlertNotification,
  address: string,
  headers: Readonly<Record<string, string>>,
): Promise<void> {
  if (!/^https?:\/\//.test(address)) throw new Error('the file has no URL with https://');
  const place = webhookPlace(address);
  const request = { method: 'POST', url: address, headers: { connection: 'close', ...headers } };
  const send = (content: object): Promise<WebAnswer> => {
    const signal = AbortSignal.timeout(alert.timeoutMs);
    const body = JSON.stringify(content);
    return webRequest({ ...request, body, skipsText: isTaken }, signal).catch((error) => {
      if (!signal.aborted) throw error;
      throw new Error(`${place} did not answer within ${alert.timeoutMs / 1000} s`);
    });
  };
  for (const event of events) {
    const text = `${cluster}: ${happeningText(event.what)}`;
    const kind = alertKindOf(event.what) ?? 'test';
    const isStrict = strict.has(address) || strictHosts.includes(place);
    let answer = await send(isStrict ? { text } : { text, version: 1, cluster, kind, event });
    const isUnknown = [400, 422].includes(answer.status) && unknownField.test(answer.text);
    if (isUnknown && !isStrict) {
      answer = await send({ text });
      if (isTaken(answer.status)) strict.add(address);
    }
    if (!isTaken(answer.status)) throw new Error(`${place} answered with status ${answer.status}`);
  }
}

function isTaken(status: number): boolean {
  return status >= 200 && status < 300;
}
