import { execFileSync } from 'node:child_process';
import type { PatroniStore } from './patroni-faults.ts';

const addresses = ['10.77.0.1', '10.77.0.2', '10.77.0.3'];
const names = `subjectAltName=${addresses.map((address) => `IP:${address}`).join(',')}`;
const request = 'req -x509 -newkey rsa:2048 -noenc -subj /CN=etcd -keyout -'.split(' ');
/** A key with its certificate, which is its own authority: for servers and clients. */
const pem = execFileSync('openssl', [...request, '-addext', names], { stdio: 'pipe' }).toString();
const file = '/etc/etcd.pem';

/** As a file for a protected etcd has it: several hosts, a password, and certificates on both sides. */
export const protectedEtcd: PatroniStore = {
  name: 'etcd-pg',
  hasLeases: true,
  section: `etcd3:
  hosts: ${addresses.map((address) => `${address}:2379`).join(',')}
  protocol: https
  cacert: ${file}
  cert: ${file}
  key: ${file}
  username: patroni
  password: 'not: guessed'
`,
  discovery: `
  etcd:
    listen: [10.77.0.0/24]
    users: /etc/etcd-users
    tls: { certificate: ${file}, key: ${file}, authority: ${file} }`,
  async prepare(host): Promise<void> {
    await host.writeFile(file, pem);
    await host.writeFile('/etc/etcd-users', 'patroni:not: guessed\n');
    await host.execOrThrow(['chmod', '600', '/etc/etcd-users']);
  },
};
