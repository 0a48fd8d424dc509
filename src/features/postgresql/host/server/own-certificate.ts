/*
 * Replication needs TLS, so a server whose administrator has turned that off gets a self-signed certificate. It is not verified:
 * SCRAM with channel binding proves that both ends of the TLS connection know the password of replication.
 */

import { linesOf } from '../../../../runtime/resources/command.ts';
import { isOff } from '../../model/risks.ts';
import { CERTIFICATE_FILE, tlsFile } from './config-files.ts';
import { fileText } from './config-texts.ts';
import type { Installation } from './installation.ts';
import type { Live } from './queries.ts';
import type { Server } from './server.ts';
import { sqlList } from './session.ts';

/** The settings that name a file without which TLS does not start, with PostgreSQL's defaults. */
const fileSettings: Readonly<Record<string, string>> = {
  ssl_cert_file: 'server.crt',
  ssl_key_file: 'server.key',
  ssl_ca_file: '',
  ssl_crl_file: '',
  ssl_dh_params_file: '',
};

interface Line {
  readonly name: string;
  readonly value: string;
  readonly file: string;
  readonly line: number;
}

const linesQuery = `select to_json(array(select json_build_object('name', lower(name), 'value', setting, 'file', sourcefile, 'line', sourceline)
  from pg_file_settings where lower(name) = any(${sqlList(['ssl', ...Object.keys(fileSettings)])}) order by seqno))`;

/** `$1`: make it even if no setting names it yet. */
const createScript = `cd "$ETC"; file=${CERTIFICATE_FILE}
[ ! -s $file ] && { [ -n "$1" ] || [ -e ${tlsFile} ]; } || exit 0
umask 077; trap 'rm -f $file.$$' EXIT
openssl req -x509 -newkey rsa:2048 -sha256 -nodes -days 36500 -subj /CN=holdfast -keyout - -out - >$file.$$
sync $file.$$; mv $file.$$ $file`;

const unreadableScript = `cd "$PGDATA"; for file; do [ -z "$file" ] || [ -r "$file" ] || printf '%s\\n' "$file"; done`;

/** A server does not start if its settings name a certificate that is gone. */
export async function restoreCertificate(installation: Installation): Promise<void> {
  await installation.sh(createScript, ['']);
}

/** Makes a running server offer TLS, with the administrator's certificate if that is turned on. Returns whether it has changed a file. */
export async function offerTls(server: Server, live: Live): Promise<boolean> {
  const { installation, files, session } = server;
  const isOwn = ({ file }: Line): boolean => file.endsWith(`/${tlsFile}`);
  const lines = await session.ask<readonly Line[]>(linesQuery);
  const theirs = lines.filter((it) => !isOwn(it));
  const settings = {
    ...fileSettings,
    ...Object.fromEntries(theirs.map((it) => [it.name, it.value])),
  };
  const { ssl = 'off', ...paths } = settings;
  if (!isOff(ssl) && !lines.some(isOwn)) return false;
  const missing = linesOf(await installation.sh(unreadableScript, Object.values(paths)));
  if (!isOff(ssl) && missing.length === 0) {
    await files.removeTls();
    await server.reload(live);
    return true;
  }
  await installation.sh(createScript, ['yes']);
  const pem = `${installation.configDirectory}/${CERTIFICATE_FILE}`;
  const isNew = await files.writeTls(
    fileText(
      { ssl: 'on', ...fileSettings, ssl_cert_file: pem, ssl_key_file: pem },
      '# Written by holdfast, because replication needs TLS. To use your own certificate, set ssl = on in postgresql.conf.',
    ),
  );
  const present = await session.ask<readonly Line[]>(linesQuery);
  const later = present.some(isOwn) ? present.slice(present.findLastIndex(isOwn) + 1) : [];
  const rivals = later.filter(({ name, value }) =>
    name === 'ssl' ? isOff(value) : missing.includes(value),
  );
  for (const { file, line } of rivals) await files.commentOut(file, line, 'set by holdfast');
  if (!isNew && rivals.length === 0) return false;
  await server.reload(live);
  return true;
}
