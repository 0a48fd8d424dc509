import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../../free-ports.ts';

const portNames = ['http', 'https', 'expired', 'narrow', 'dns', 'closed'] as const;
type Ports = Readonly<Record<(typeof portNames)[number], number>>;

/** nginx and dnsmasq on both loopback addresses, with a CA that has signed a valid and an expired certificate. */
export class RealServers {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'holdfast-checks-'));
  readonly ports: Ports;
  readonly nginx: ChildProcess;
  readonly dnsmasq: ChildProcess;

  static async start(): Promise<RealServers> {
    const free = await freePorts(portNames.length);
    return new RealServers(
      Object.fromEntries(portNames.map((name, i) => [name, free[i]])) as Ports,
    );
  }

  constructor(ports: Ports) {
    this.ports = ports;
    const { directory } = this;
    execFileSync('sh', ['-ec', certificatesScript], { cwd: directory, stdio: 'pipe' });
    writeFileSync(join(directory, 'large'), `${'x'.repeat(5_000_000)}end`);
    writeFileSync(join(directory, 'users'), 'me:{PLAIN}p@ss\n');
    writeFileSync(join(directory, 'nginx.conf'), nginxFile(directory, ports));
    this.nginx = spawn(
      '/usr/sbin/nginx',
      ['-p', directory, '-e', 'error.log', '-c', 'nginx.conf'],
      { stdio: 'inherit' },
    );
    const options = `-k -C /dev/null --no-resolv --no-hosts --pid-file= -z -p ${ports.dns} -a 127.0.0.1 -a ::1`;
    const zone = ['--local=/example.org/', '--host-record=example.org,192.0.2.1'];
    this.dnsmasq = spawn('/usr/sbin/dnsmasq', [...options.split(' '), ...zone], {
      stdio: 'inherit',
    });
  }

  read(file: string): string {
    return readFileSync(join(this.directory, file), 'utf8');
  }

  end(): void {
    for (const server of [this.nginx, this.dnsmasq]) server.kill('SIGKILL');
    rmSync(this.directory, { recursive: true });
  }
}

const newKey = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes';
const certificatesScript = `
printf '[ca]\\ndefault_ca=own\\n[own]\\ndatabase=index\\nserial=serial\\nnew_certs_dir=.\\ndefault_md=sha256\\n' > ca.conf
printf 'policy=any\\ncopy_extensions=copy\\nunique_subject=no\\n[any]\\ncommonName=supplied\\n' >> ca.conf
: > index; echo 01 > serial
openssl req -x509 ${newKey} -keyout ca.key -out ca.pem -days 9 -subj /CN=ca
openssl req ${newKey} -keyout key -out request -subj /CN=shop -addext subjectAltName=DNS:shop.example
sign='openssl ca -batch -notext -config ca.conf -cert ca.pem -keyfile ca.key -in request -startdate 20200101000000Z'
$sign -days 9 -out valid.pem
$sign -enddate 20210203040506Z -out expired.pem`;

function nginxFile(directory: string, ports: Ports): string {
  const listen = (port: number, more = ''): string =>
    `listen 127.0.0.1:${port} ${more}; listen [::1]:${port} ${more};`;
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path .;`,
  );
  return `daemon off; master_process off; pid pid; error_log error.log warn; events {}
http {
  ${temporary.join(' ')}
  map $http_user_agent $is_client { holdfast-health 0; default 1; }
  access_log clients.log combined if=$is_client;
  access_log all.log;
  ssl_certificate_key key;
  server {
    ${listen(ports.http)} ${listen(ports.https, 'ssl')} ${listen(ports.narrow, 'backlog=1')}
    listen unix:${directory}/socket;
    ssl_certificate valid.pem;
    root ${directory};
    location = / { return 200 "grüße from $http_host"; }
    location /broken { return 500; }
    location /moved { return 302 /broken; }
    location /nothing { return 444; }
    location /chunks { sub_filter_types *; sub_filter a a; return 200 "in chunks"; }
    location /users { auth_basic shop; auth_basic_user_file users; }
  }
  server { ${listen(ports.expired, 'ssl')} ssl_certificate expired.pem; return 200; }
}`;
}
