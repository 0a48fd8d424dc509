import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../runtime/replace-file.ts';
import { unitCommands } from './unit-commands.ts';

/** The commands of Pacemaker that resource agents call (`src/stand-in`). */
export const standInNames: readonly string[] = [
  'attrd_updater',
  'cibadmin',
  'crm_attribute',
  'crm_master',
  'crm_mon',
  'crm_node',
  'crm_resource',
  'pacemakerd',
  'stonith_admin',
];

export interface StandInPlace {
  /** Where programs may lie: `/run` forbids that on many hosts. */
  readonly stateDirectory: string;
  /** The socket of the control API. */
  readonly socket: string;
  /** The socket of the `CommandServer`. */
  readonly commandSocket: string;
  readonly perl?: string;
}

/**
 * Writes the commands that agents find first in their PATH. Agents call them many times a minute, so they are pages of
 * Perl that hand everything on to the agent of this node; without Perl they run this program's own Node.js.
 * @returns their directory, or undefined where there is no program to run
 */
export function writeStandIns(place: StandInPlace): string | undefined {
  const { stateDirectory, socket, commandSocket, perl = '/usr/bin/perl' } = place;
  const script = existsSync(perl) ? perlScript(perl, commandSocket) : nodeScript(socket);
  if (script === undefined) return undefined;
  const directory = join(stateDirectory, 'commands');
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const texts = new Map([
    ...standInNames.map((name): [string, string] => [name, script(name)]),
    ...unitCommands(),
  ]);
  for (const name of readdirSync(directory)) {
    if (!texts.has(name)) rmSync(join(directory, name), { recursive: true });
  }
  for (const [name, text] of texts) writeProgram(join(directory, name), text);
  return directory;
}

/** The text of a command, by its name. */
type Script = (name: string) => string;

function nodeScript(socket: string): Script | undefined {
  const program = ['stand-in.js', '../stand-in/main.ts']
    .map((name) => join(import.meta.dirname, name))
    .find((path) => existsSync(path));
  if (program === undefined) return undefined;
  return (name) => {
    const words = [process.execPath, program, name].map(quoted).join(' ');
    return `#!/bin/sh\nHOLDFAST_SOCKET=${quoted(socket)} exec ${words} "$@"\n`;
  };
}

/**
 * No module is loaded, not even Socket: that would double the time. 1, 1 are AF_UNIX and SOCK_STREAM, as on every Linux.
 * An agent of holdfast that restarts is waited for.
 */
function perlScript(perl: string, socket: string): Script {
  const path = socket.replace(/[\\']/g, '\\$&');
  return (name) => `#!${perl} -w
# Hands this command of Pacemaker on to the agent of holdfast. Written by that agent.
use strict;
my @variables = map { exists $ENV{$_} ? "$_=$ENV{$_}" : () } qw(OCF_RESOURCE_INSTANCE OCF_RESKEY_CRM_meta_on_node);
my $question = join "\\0", scalar @ARGV, '${name}', @ARGV, @variables;
$SIG{PIPE} = 'IGNORE';
$SIG{ALRM} = sub { print STDERR "${name}: the agent of holdfast does not answer\\n"; exit 124 };
alarm 20;
my ($agent, $answer);
for (my $tries = 0; ; $tries++) {
  if (socket($agent, 1, 1, 0) && connect($agent, pack('S a108', 1, '${path}'))) {
    syswrite $agent, $question;
    shutdown $agent, 1;
    $answer = do { local $/; <$agent> };
    last if $answer;
  }
  if ($tries >= 50) {
    print STDERR "${name}: the agent of holdfast is not running on this node\\n";
    exit 69;
  }
  select undef, undef, undef, 0.1;
}
my ($code, $length, $output) = $answer =~ /^(\\d+) (\\d+)\\n(.*)/s;
print substr $output, 0, $length;
print STDERR substr $output, $length;
exit $code;
`;
}

/** Another process may just be running the former one: it keeps its file. */
function writeProgram(path: string, text: string): void {
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  replaceFile(path, text, { mode: 0o700 });
}

function quoted(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}
