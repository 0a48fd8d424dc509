import { join } from 'node:path';
import { floatingIp } from '../../e2e/cluster.ts';
import type { Host } from '../../lab/host.ts';
import { mountLoopDisk } from '../../lab/loop-disk.ts';

export const logDirectory = '/srv/log';
export const pageDirectory = '/srv/pages';
export const certificates = '/etc/nginx/tls';
const siteFile = '/etc/nginx/sites-enabled/default';

/** What a fault changes in the configuration of nginx. */
export interface SiteChange {
  readonly port?: number;
  readonly location?: string;
  readonly certificate?: 'valid' | 'expired';
}

function siteText({ name }: Host, change: SiteChange): string {
  const { port = 80, location = '', certificate = 'valid' } = change;
  return `limit_req_zone $server_port zone=capacity:1m rate=50r/s;
server {
  listen ${port} default_server;
  listen 443 ssl default_server;
  ssl_certificate ${certificates}/${certificate}.pem;
  ssl_certificate_key ${certificates}/key.pem;
  access_log ${logDirectory}/access.log;
  add_header X-Host ${name};
  root ${pageDirectory};
  location / { ${location} }
}
`;
}

/** Changes the configuration of the running server; without a change it is the original one again. */
export async function reloadSite(host: Host, change: SiteChange = {}): Promise<void> {
  await host.writeFile(siteFile, siteText(host, change));
  await host.exec(['systemctl', 'reload', 'nginx']);
}

/** Debian's nginx with a page of several packets, by HTTP and HTTPS, and its log on a file system of its own. */
export async function installSite(hosts: readonly Host[]): Promise<void> {
  const [first] = hosts;
  if (first === undefined) throw new Error('no host');
  const files = await makeCertificates(first);
  for (const host of hosts) {
    for (const [name, text] of files) await host.writeFile(join(certificates, name), text);
    await host.writeFile(`${pageDirectory}/index.html`, `${host.name}\n${'x'.repeat(4000)}\n`);
    await mountLoopDisk(host, logDirectory);
    await reloadSite(host);
  }
}

async function makeCertificates(host: Host): Promise<ReadonlyMap<string, string>> {
  const script = `mkdir -p ${certificates}; cd ${certificates}
    key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
    openssl req -x509 $key -keyout ca.key -out ca.pem -subj /CN=lab -days 2
    openssl req $key -keyout key.pem -out request.pem -subj /CN=site -addext subjectAltName=IP:${floatingIp},IP:127.0.0.1
    sign='openssl x509 -req -in request.pem -CA ca.pem -CAkey ca.key -copy_extensions copy'
    $sign -days 2 -out valid.pem
    $sign -days -1 -out expired.pem`;
  await host.execOrThrow(['sh', '-ec', script]);
  const files = new Map<string, string>();
  for (const name of ['ca.pem', 'key.pem', 'valid.pem', 'expired.pem']) {
    files.set(name, await host.readFile(join(certificates, name)));
  }
  return files;
}
