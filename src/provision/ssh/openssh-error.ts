import type { OpenSshLogin } from './openssh-session.ts';
import { SshError } from './ssh-error.ts';

/** Why ssh(1) could not log in, by its error output. */
export function opensshError(stderr: string, { settings, hasCertificate }: OpenSshLogin): SshError {
  const { asked, user } = settings;
  const details = `ssh -v ${user}@${asked} true`;
  const changed = /^Host key for (\S+) has changed/m.exec(stderr)?.[1];
  if (changed !== undefined) {
    const message = `its host key differs from the known key of ${changed}: it may be another host, or an attack`;
    const fix = `find out why; if it was reinstalled: ssh-keygen -R '${changed}'`;
    return new SshError('changed-host-key', message, fix);
  }
  const [, type, name] = /^No (\S+) host key is known for (\S+)/m.exec(stderr) ?? [];
  if (name !== undefined) {
    const fix = `ssh ${asked} once and compare it, or --accept-new-host-keys`;
    return new SshError(
      'unknown-host-key',
      `its host key (${type}) is not known here as ${name}`,
      fix,
    );
  }
  const denied = /^(\S+): Permission denied|Too many authentication failures/m.exec(stderr);
  if (denied !== null) {
    const who = denied[1] ?? user;
    return hasCertificate
      ? new SshError(
          'denied',
          `no certificate or key is accepted for ${who}`,
          `renew the certificate, and check its principals: ${details}`,
        )
      : new SshError('denied', `no key is accepted for ${who}`, details);
  }
  const lines = stderr.split(/\r?\n/).filter((line) => /\w/.test(line));
  const words = lines.slice(-3).join('; ') || 'ssh ended without a message';
  return new SshError(
    /Could not resolve/.test(stderr) ? 'unresolved' : 'unreachable',
    words,
    details,
  );
}
