/** What a running HAProxy says of itself and its back ends. */
export interface BalancerView {
  /** The version of HAProxy: 206 for 2.6.12. */
  readonly release: number;
  /** The id of the process that has answered: each reload starts another one. */
  readonly pid: number;
  /** The back ends that fail their checks, in the form of HAProxy's `server-state-file`. */
  readonly downStates: string;
  /** `version` of the settings that it has read. */
  readonly settings: string;
  /** Sections with back ends, by name. */
  readonly sections: ReadonlyMap<string, ReadonlyMap<string, SeenServer>>;
}

export interface SeenServer {
  readonly name: string;
  /** A command has taken it out of service. */
  readonly isOut: boolean;
  /** The server's checks succeed, or it has none. */
  readonly works: boolean;
  readonly share: number;
  /** Clients that it serves now. */
  readonly clients: number;
  /** Why it does not work, in HAProxy's words. */
  readonly reason: string | undefined;
}

/** The clients of each back end. */
export const STAT_COMMAND = 'show stat -1 6 -1';

/** A `server-state-file` without back ends. */
export const NO_STATES = '1\n';

/** Ends each group of commands. The answers are recognised by their first lines, whatever stands before them. */
export const viewCommands: readonly string[] = ['show info', 'show servers state', STAT_COMMAND];

const STATE_HEADER = '# be_id be_name ';
const STAT_HEADER = '# pxname,svname,';
/** The bits of the column `srv_admin_state`: by command, by another server that it follows, by the file. */
const OUT_BITS = 0x07;

/** Reads the answer to `viewCommands`; undefined: it is not complete. */
export function readView(answer: string): BalancerView | undefined {
  const lines = answer.split('\n');
  const settings = fieldOf(lines, 'description');
  const [major = 0, minor = 0] = (fieldOf(lines, 'Version') ?? '')
    .split('.')
    .map(Number.parseFloat);
  const states = tableAt(lines, STATE_HEADER, (line) => line.split(' '));
  const stats = tableAt(lines, STAT_HEADER, splitCsv);
  if (settings === undefined || states === undefined || stats === undefined) return undefined;
  const sections = new Map<string, Map<string, SeenServer>>();
  const statOf = new Map<string, Row>();
  for (const row of stats) {
    const section = row.get('pxname') ?? '';
    const server = row.get('svname') ?? '';
    if (server === 'BACKEND') sections.set(section, new Map());
    else statOf.set(`${section}/${server}`, row);
  }
  for (const row of states) {
    const section = row.get('be_name') ?? '';
    const name = row.get('srv_name') ?? '';
    const stat = statOf.get(`${section}/${name}`);
    const works = row.get('srv_op_state') !== '0';
    const words = [stat?.get('check_desc'), stat?.get('last_chk')].filter((text) => text);
    sections.get(section)?.set(name, {
      name,
      isOut: (Number(row.get('srv_admin_state')) & OUT_BITS) !== 0,
      works,
      share: Number(row.get('srv_uweight')),
      clients: Number(stat?.get('scur') ?? 0),
      reason: works || words.length === 0 ? undefined : words.join(': '),
    });
  }
  const downStates = states
    .filter((row) => row.get('srv_op_state') === '0' && row.get('srv_admin_state') === '0')
    .reduce((text, row) => `${text}${[...row.values()].join(' ')}\n`, NO_STATES);
  const pid = Number(fieldOf(lines, 'Pid'));
  return { release: major * 100 + minor, pid, downStates, settings, sections };
}

/** Reads the answer to `STAT_COMMAND`: the back ends that have clients, in any section. Undefined: it is not complete. */
export function readBusyServers(answer: string): readonly string[] | undefined {
  return tableAt(answer.split('\n'), STAT_HEADER, splitCsv)
    ?.filter((row) => row.get('svname') !== 'BACKEND' && Number(row.get('scur')) > 0)
    .map((row) => row.get('svname') ?? '');
}

function fieldOf(lines: readonly string[], key: string): string | undefined {
  return lines.find((line) => line.startsWith(`${key}: `))?.slice(key.length + 2);
}

type Row = ReadonlyMap<string, string>;

/** The rows below a header. An empty line ends the table; without it, the answer was cut. */
function tableAt(
  lines: readonly string[],
  header: string,
  split: (line: string) => readonly string[],
): readonly Row[] | undefined {
  const at = lines.findIndex((line) => line.startsWith(header));
  const end = at < 0 ? -1 : lines.indexOf('', at);
  if (end < 0) return undefined;
  const names = split((lines[at] ?? '').slice(2));
  return lines
    .slice(at + 1, end)
    .map((line) => new Map(split(line).map((cell, i) => [names[i] ?? '', cell])));
}

/** Texts with commas are in quotes, in which two quotes stand for one. */
function splitCsv(line: string): readonly string[] {
  return [...line.matchAll(/(?:^|,)(?:"((?:[^"]|"")*)"|([^,]*))/g)].map(
    ([, quoted, plain = '']) => quoted?.replaceAll('""', '"') ?? plain,
  );
}
