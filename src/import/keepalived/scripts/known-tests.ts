import { type NetworkProbe, networkProbe, statusProbe } from './network-probe.ts';

/** A command whose exit code says whether a service works. */
export interface KnownTest {
  /** It passes while the service does not work. */
  readonly isNegated?: boolean;
  readonly probe?: NetworkProbe;
  /** The name of a process or unit. */
  readonly service?: string;
  /** The same test of a process, as a line of `health`. */
  readonly line?: string;
}

const directory = '(?:(?:/usr)?/s?bin/)?';
/** A name, also in quotes or as `[n]ginx`. */
const name = `(?<quote>["']?)(?<name>(?:\\[\\w\\]|[\\w/])[\\w./-]*)\\k<quote>`;
const program = (...forms: readonly string[]): readonly RegExp[] =>
  forms.map((form) => new RegExp(`^${directory}${form}$`));

/** They print a line for each process. */
const listings = program(
  `(?:pidof|pgrep(?: -x| -f)?) ${name}`,
  `ps -C ${name} --no-head(?:ers?|ing)`,
  `ps (?:aux|ax|-ef|-e|-A) \\| grep (?=["']?\\[)${name}`,
  `ps (?:aux|ax|-ef|-e|-A) \\| grep ${name} \\| grep -v grep`,
  `ps (?:aux|ax|-ef|-e|-A) \\| grep -v grep \\| grep ${name}`,
);
const signals = program(`(?:killall (?:-q )?(?:-0|-s 0)|pkill -0(?: -x)?|ps -C) ${name}`);
const unitTests = program(
  `systemctl (?:-q |--quiet )?(?:is-active|status) (?:-q |--quiet )?${name}(?: -q| --quiet)?`,
  `service ${name} status`,
  `/etc/init\\.d/${name} status`,
);
const unitStarts = program(
  `systemctl (?:re)?start ${name}`,
  `service ${name} (?:re)?start`,
  `/etc/init\\.d/${name} (?:re)?start`,
);

function nameIn(line: string, forms: readonly RegExp[]): string | undefined {
  const found = forms.map((form) => form.exec(line)?.groups?.name).find(Boolean);
  return found?.replaceAll(/^.*\/|[[\]]|\.service$/g, '');
}

export function startedUnit(line: string): string | undefined {
  return nameIn(line, unitStarts);
}

/** Undefined: it is no test that is known as a whole. */
export function knownTest(written: string, isBash: boolean): KnownTest | undefined {
  // To other shells `&>` means that the command runs in the background.
  const silent = isBash ? / ?&> ?\/dev\/null$/ : /$^/;
  const line = written.replace(silent, '').replace(/(?:(?: [12]| ?)> ?\/dev\/null| 2>&1)+$/, '');
  const probe = networkProbe(line, isBash);
  if (probe !== undefined) return { probe };
  const unit = nameIn(line, unitTests);
  if (unit !== undefined) return { service: unit };
  const listing = line.replace(/ \| grep -q \.$/, '');
  return processTest(listing, listings) ?? processTest(line, signals) ?? comparison(line, isBash);
}

function processTest(line: string, forms: readonly RegExp[]): KnownTest | undefined {
  const service = nameIn(line, forms);
  // The shell of a health check has the pattern in its own command line, and `pgrep -f` would find that.
  return service ? { service, line: line.includes('pgrep -f') ? `exec ${line}` : line } : undefined;
}

/** `[ "$(COMMAND)" = VALUE ]`, for a number of processes or an HTTP status. */
function comparison(line: string, isBash: boolean): KnownTest | undefined {
  const plain = isBash
    ? line.replace(/^\[(\[ .* \])\]$/, '$1').replace(/ == (?=\S+ \]$)/, ' = ')
    : line;
  const [, , inParentheses, inTicks, operator, , value = ''] =
    /^\[ ("?)(?:\$\((.*)\)|`(.*)`)\1 (\S+) (["']?)(\d+)\5 \]$/.exec(plain) ?? [];
  const command = (inParentheses ?? inTicks ?? '').trim();
  const [, listing] = /^(.*?) ?\| ?wc -l$/.exec(command) ?? [];
  if (listing !== undefined) {
    const isNegated = ['-eq 0', '= 0', '-lt 1'].includes(`${operator} ${value}`);
    const isKnown =
      isNegated || ['-ne 0', '!= 0', '-gt 0', '-ge 1'].includes(`${operator} ${value}`);
    const test = processTest(listing, listings);
    return test && isKnown ? { ...test, isNegated } : undefined;
  }
  const probe = statusProbe(command, value);
  const isNegated = operator === '!=' || operator === '-ne';
  const isKnown = isNegated || operator === '=' || operator === '-eq';
  return probe && isKnown ? { probe, isNegated } : undefined;
}
