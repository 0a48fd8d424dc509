import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import type { HostQuestion } from '../../api/host-questions.ts';
import type { ApiResponse } from '../../api/requests.ts';
import { unreachable } from '../../base/assert.ts';
import { howEnded } from '../../base/program-end.ts';
import { eventText } from '../../model/event-text.ts';
import { localManager } from '../../model/package-manager/managers.ts';
import { Redactor } from '../../model/security/redactor.ts';
import { utcText } from '../../model/text/utc-time.ts';
import { runProgram } from '../../runtime/run-program.ts';
import type { HostView } from '../host-view.ts';
import { journalScope } from '../journal/journal-scope.ts';
import { readJournal } from '../journal/read-journal.ts';
import { findSecrets } from './find-secrets.ts';

type Question = Extract<HostQuestion, { readonly kind: 'report' }>;

/** A piece of a part of the report, and how to ask for the next one. */
interface Piece {
  readonly text: string;
  readonly next: string | undefined;
}

const unpack = promisify(gunzip);

const JOURNAL_LINES = 2000;
const EVENTS = 1000;
/** Decisions are large, and the newest ones explain the present state. */
const DECISIONS_MAX = 10;

type Commands = readonly string[];

/** Each is run as it stands here, without a shell. */
const hostCommands: Commands = [
  'date -u -Ins',
  'uptime',
  'free --mega',
  'df -hT',
  'df -i',
  'mount',
  'ps -eo pid,ppid,cls,rtprio,ni,stat,etime,rss,comm --sort pid',
  'cat /proc/pressure/cpu /proc/pressure/io /proc/pressure/memory',
  'timedatectl status',
  'systemctl status --no-pager --lines=0 holdfast.service',
  'systemctl list-units --failed --no-pager --plain',
  'journalctl --dmesg --no-pager --lines=300 --output=short-iso-precise',
];

const networkCommands: Commands = [
  'ip -details -statistics link show',
  'ip address show',
  'ip rule show',
  'ip route show table all',
  'ip neighbour show',
  'ss --numeric --listening --tcp --udp --processes',
  'ss --numeric --tcp --info state established',
  'nft list ruleset',
  'iptables-save',
  'cat /etc/hosts',
  'cat /etc/resolv.conf',
];

const versionCommands: Commands = ['uname -a', 'cat /etc/os-release'];

const reportedPackages = [
  'holdfast',
  'resource-agents*',
  'fence-agents*',
  'iproute*',
  'iputils*',
  'systemd',
];

async function packageVersions(): Promise<string> {
  const script = localManager(readFileSync).installed(reportedPackages);
  return (await runProgram(['/bin/sh', '-c', script])).stdout;
}

/** The part of this host in a report. No secret that it knows of leaves it. */
export async function reportPiece(question: Question, view: HostView): Promise<Piece> {
  const { text, next } = await pieceOf(question, view);
  // Created each time: the configuration may have changed, and agents cache their metadata.
  const redactor = new Redactor(await findSecrets(view.config(), view));
  return { text: redactor.redact(text), next };
}

async function pieceOf({ part, sinceMs, after }: Question, view: HostView): Promise<Piece> {
  switch (part) {
    case 'status': {
      const answer = await view.ask({ kind: 'status' });
      return whole(answer.kind === 'status' ? json(answer.status) : troubleOf(answer));
    }
    case 'events':
      return await events(Number(after ?? 0), sinceMs, view);
    case 'configuration':
      return await configuration(view);
    case 'decisions':
      return await decisions(sinceMs, after, view);
    case 'journal':
      return await journalPiece(sinceMs, after, view);
    case 'host':
      return whole(await outputsOf(hostCommands));
    case 'network':
      return whole(await outputsOf(networkCommands));
    case 'versions':
      return whole(
        `holdfast ${view.version}\n\n${await outputsOf(versionCommands)}\n${await packageVersions()}`,
      );
    default:
      return unreachable(part);
  }
}

function whole(text: string): Piece {
  return { text, next: undefined };
}

function json(value: unknown): string {
  return `${JSON.stringify(value, undefined, 1)}\n`;
}

function troubleOf(answer: ApiResponse): string {
  return `# ${answer.kind === 'error' ? answer.message : `answered ${answer.kind}`}\n`;
}

async function events(after: number, sinceMs: number, { ask }: HostView): Promise<Piece> {
  const answer = await ask({ kind: 'events', after, limit: EVENTS });
  if (answer.kind !== 'events') return whole(troubleOf(answer));
  const lines = answer.events
    .filter(({ atMs }) => atMs >= sinceMs)
    .map((event) => `${utcText(event.atMs)}  #${event.number}  ${eventText(event)}\n`);
  const isMore = answer.events.length === EVENTS;
  const last = answer.events.at(-1)?.number;
  return { text: lines.join(''), next: isMore ? String(last) : undefined };
}

/** The text with its comments, and who has changed it. */
async function configuration({ ask }: HostView): Promise<Piece> {
  const [answer, history] = await Promise.all([
    ask({ kind: 'config' }),
    ask({ kind: 'revisions' }),
  ]);
  if (answer.kind !== 'config') return whole(troubleOf(answer));
  const text = answer.source ?? json(answer.config);
  const revisions = history.kind === 'revisions' ? history.revisions : [];
  const lines = revisions.map(
    ({ version, atMs, by, what }) => `# revision ${version}  ${utcText(atMs)}  ${by}: ${what}\n`,
  );
  return whole(`# revision ${answer.version}\n${text}\n${lines.join('')}`);
}

/** The decisions that this node has taken, whole, so that they can be replayed; one a piece. */
async function decisions(
  sinceMs: number,
  after: string | undefined,
  { ask }: HostView,
): Promise<Piece> {
  const list = await ask({ kind: 'decisions', here: true });
  if (list.kind !== 'decisions') return whole(troubleOf(list));
  const wanted = list.decisions.filter(({ wallMs }) => wallMs >= sinceMs).slice(-DECISIONS_MAX);
  const at = wanted.findIndex(({ decision }) => decision > Number(after ?? -1));
  const summary = wanted[at];
  if (summary === undefined) return whole('');
  const answer = await ask({ kind: 'decision', decision: summary.decision });
  const isLast = at === wanted.length - 1;
  const next = isLast ? undefined : String(summary.decision);
  if (answer.kind !== 'decision') return { text: troubleOf(answer), next };
  const text = await unpack(Buffer.from(answer.packed, 'base64'));
  return { text: `${text.toString('utf8')}\n`, next };
}

async function journalPiece(
  sinceMs: number,
  after: string | undefined,
  view: HostView,
): Promise<Piece> {
  const instances = view.facts().instances.map(({ instance }) => instance);
  const scope = journalScope(view.config(), instances, undefined);
  const query = { priority: 7, resource: undefined, limit: JOURNAL_LINES, waitMs: 0 };
  const page = await readJournal(view.directories.run, { ...query, sinceMs, after }, scope);
  const lines = page.lines.map(
    ({ atMs, priority, source, text }) => `${utcText(atMs)} <${priority}> ${source}: ${text}\n`,
  );
  return { text: lines.join(''), next: page.isEnd ? undefined : page.cursor };
}

/** The outputs of the commands, each under its own line. Missing commands are named, too. */
async function outputsOf(commands: Commands): Promise<string> {
  const texts = await Promise.all(
    commands.map(async (command) => {
      const end = await runProgram(command.split(' '));
      const trouble = end.exitCode === undefined ? `(${end.argv[0]} ${howEnded(end)})\n` : '';
      return `$ ${command}\n${end.stdout}${end.stderr}${trouble}`;
    }),
  );
  return texts.join('\n');
}
