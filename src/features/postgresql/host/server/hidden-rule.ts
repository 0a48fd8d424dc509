import { linesOf } from '../../../../runtime/resources/command.ts';
import type { Installation } from './installation.ts';
import { flatRules, MissingRules, type RuleReader, tokensIn } from './rule-texts.ts';

/** The program reads the files as a start would, so the server need not run. */
const settingsScript = `for name in hba_file listen_addresses; do
  postgres -D "$PGDATA" -c config_file="$ETC/postgresql.conf" -C $name
done`;
const loopback = /^(?:127\.[\d./]+|::1(?:\/128)?|localhost|samehost)$/;
const everywhere = /^(?:all|samenet|0\.0\.0\.0(?:\/0)?|::0?(?:\/0)?)$/;

/**
 * The first rule that would admit more machines if the server listened on all addresses: one without a password, or one for every
 * network. It has no options, which may contain a password. Undefined: there is none, or the server has no data yet.
 */
export async function hiddenRule(installation: Installation): Promise<string | undefined> {
  const [path, listening = ''] = linesOf(await installation.sh(settingsScript).catch(() => ''));
  if (path === undefined || listening.split(/[ ,]+/).some((it) => /^(?:\*|0\.0\.0\.0)$/.test(it)))
    return undefined;
  const reader: RuleReader = {
    read: (file) => installation.sh('exec cat -- "$1"', [file]).catch(() => undefined),
    list: async (directory) => linesOf(await installation.sh('exec ls -- "$1"', [directory])),
  };
  const text = await flatRules(reader, path).catch((error: unknown) => {
    if (error instanceof MissingRules) return '';
    throw error;
  });
  return linesOf(text.replaceAll(/\\\r?\n/g, '').replaceAll(/\s*,\s*/g, ';'))
    .map((line) => tokensIn(line).filter((it) => !it.includes('=')))
    .find(isWide)
    ?.join(' ')
    .replaceAll(';', ',');
}

function isWide([type = '', , , address = '', ...rest]: readonly string[]): boolean {
  const method = rest.at(-1);
  if (!type.startsWith('host') || method === 'reject' || loopback.test(address)) return false;
  return method === 'trust' || everywhere.test(address);
}
