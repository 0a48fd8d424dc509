import { join } from 'node:path';
import { problemsOf } from '../../src/api/problems.ts';
import type { CommandResult } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { nodePath } from '../lab/project.ts';
import { floatingIp, type TestCluster } from './cluster.ts';
import { builtPrograms } from './programs.ts';

/** Debian's nginx with its own files, as in the first example of README. Hosts made of namespaces have no systemd. */
export function siteConfig(files: string): string {
  return `cluster: lab
options: { loss-limit: 0 }
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web:
    agent: process
    with: { command: "nginx -g 'daemon off;'" }
    health: http
    files: { reload: nginx -s reload, ${files} }
groups:
  site: { members: [ip, web], overlap: allowed, warm-standby: true }
`;
}

export const sitePath = '/etc/nginx/sites-available/default';

/** Answers with the name of its host, and with `version` at `/version`. */
export function siteText(version: string, port = 80): string {
  return `server {
  listen ${port} default_server;
  location / { return 200 "$hostname\\n"; }
  location /version { return 200 "${version}"; }
}
`;
}

export function installSite(host: Host): Promise<void> {
  return host.writeFile(sitePath, siteText('first'));
}

export async function versionOn(host: Host): Promise<string> {
  return (await host.exec(['curl', '-s', '-m', '2', 'http://127.0.0.1/version'])).stdout;
}

/** Runs a command of holdfast that may fail. */
export async function attempt(host: Host, ...argv: readonly string[]): Promise<CommandResult> {
  const programs = await builtPrograms();
  const env = { NODE_COMPILE_CACHE: join(programs, 'compiled') };
  return await host.exec([nodePath, join(programs, 'cli.js'), ...argv], {
    env,
    timeoutMs: 120_000,
  });
}

/** What `status` says about files; undefined: the agent does not answer. */
export async function fileProblems(
  cluster: TestCluster,
  host?: Host,
): Promise<readonly string[] | undefined> {
  const status = await cluster.status(host);
  return (
    status &&
    problemsOf(status).flatMap(({ code, text }) =>
      /^(?:files|package|certificate)-/.test(code) ? text : [],
    )
  );
}

/** Waits until every running node counts as ready, and has noted that it has the files of the others. */
export async function untilReady(
  cluster: TestCluster,
  hosts: readonly Host[] = cluster.running,
): Promise<void> {
  // A node that has just booted shows the facts from before.
  await cluster.until(
    'all nodes are ready',
    ({ facts, lease, raft }) =>
      lease.standing &&
      !raft.outdated &&
      facts.members.every(({ presence }) => presence === 'joined') &&
      hosts.every(
        ({ name }) =>
          facts.members.find(({ node }) => node === name)?.attributes?.['files-of-web'] === 'ready',
      ),
  );
  const wait = 'until [ -e /var/lib/holdfast/files/web/base.json ]; do sleep 0.1; done';
  await Promise.all(hosts.map((host) => host.execOrThrow(['sh', '-c', wait])));
}
