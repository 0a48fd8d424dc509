import { existsSync } from 'node:fs';
import { runProgram } from '../../runtime/for-commands/run-program.ts';
import { OpenSshSession } from './openssh-session.ts';
import { SshConnection } from './ssh-connection.ts';
import { type NewHostKey, SshError, type SshProblem, UnknownHostKey } from './ssh-error.ts';
import type { SshOptions, SshSession } from './ssh-session.ts';
import { readSshSettings, type SshSettings, type SshTarget } from './ssh-settings.ts';

/** ssh(1) may succeed after these: it knows more kinds of keys, sources of host keys and algorithms. */
const retried: readonly SshProblem[] = ['denied', 'unknown-host-key', 'handshake'];
const agentMs = 5000;

/**
 * Logs in, and asks about unknown host keys between two attempts, because a login does not wait for a person. Throws a
 * `SshError` that names the problem and its fix.
 */
export async function openSession(target: SshTarget, options: SshOptions): Promise<SshSession> {
  const asked = new Set<string>();
  for (;;) {
    try {
      return await logIn(target, options);
    } catch (error) {
      const key = newKeyIn(error);
      if (key === undefined || asked.has(key.name) || !(await options.trusts?.(key))) throw error;
      asked.add(key.name);
      key.remember();
    }
  }
}

/** The error of a jump host is the cause of that of the host behind it. */
function newKeyIn(error: unknown): NewHostKey | undefined {
  if (error instanceof UnknownHostKey) return error.key;
  return error instanceof SshError ? newKeyIn(error.cause) : undefined;
}

/** With ssh2, or with ssh(1) where ssh2 cannot. */
async function logIn(target: SshTarget, options: SshOptions): Promise<SshSession> {
  const settings = await readSshSettings(target, options.configFile).catch((cause: unknown) => {
    const message = cause instanceof Error ? cause.message : String(cause);
    throw new SshError('configuration', message, 'correct the SSH configuration', cause);
  });
  // Without a failed attempt first: servers block addresses that have had several.
  const hasCertificate = await offersCertificate(settings);
  const login = { target, settings, options, hasCertificate };
  if (hasCertificate || settings.proxyCommand !== undefined) return OpenSshSession.open(login);
  try {
    return await SshConnection.open(settings, options);
  } catch (first) {
    if (!(first instanceof SshError)) throw first;
    if (first.kind === 'configuration') return OpenSshSession.open(login);
    if (!retried.includes(first.kind)) throw first;
    return OpenSshSession.open(login).catch((second: unknown) => {
      // For the same problem the first message is more exact: it names the locked key, or the jump host.
      const isNews =
        second instanceof SshError && ![first.kind, 'configuration'].includes(second.kind);
      throw isNews ? second : first;
    });
  }
}

async function offersCertificate(settings: SshSettings): Promise<boolean> {
  const { certificateFiles, identityFiles, agent } = settings;
  const files = [...certificateFiles, ...identityFiles.map((file) => `${file}-cert.pub`)];
  if (files.some(existsSync)) return true;
  if (agent === undefined) return false;
  const options = { env: { SSH_AUTH_SOCK: agent }, timeoutMs: agentMs };
  return /^\S+-cert-v01@openssh\.com /m.test((await runProgram(['ssh-add', '-L'], options)).stdout);
}
