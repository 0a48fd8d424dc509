import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';
import { sshKeyFile } from '../lab/ssh.ts';
import { floatingIp } from '../machines/machine-cluster.ts';
import { TestRepository } from '../machines/test-repository.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const nodes = ['alpha', 'beta', 'gamma'];

/**
 * From three new Debian machines to a site behind a floating IP, from the signed repository. The lab has no mirror of
 * Debian, and its machines have nginx: those downloads are not counted.
 */
export async function repository({ runs, report, progress }: BenchOptions): Promise<void> {
  const signed = new TestRepository();
  const found: Figures[] = [];
  try {
    await signed.makeKey('release');
    await signed.publish(await signed.build('release', { formats: ['deb'], isFast: false }));
    for (let run = 0; run < runs; run += 1) {
      found.push(await createOnce(signed, progress));
      progress(`${run + 1} of ${runs}: ${JSON.stringify(found.at(-1))}`);
    }
  } finally {
    await signed.remove();
  }
  const name = 'repository';
  const time = { name, metric: 'until the floating IP answers', unit: 's' };
  const size = { name, metric: 'downloads of each machine from the repository', unit: 'MB' };
  report(
    measurement(
      time,
      found.map(({ seconds }) => seconds),
      { medianMost: 60 },
    ),
  );
  report(
    measurement(
      size,
      found.map(({ mb }) => mb),
      { medianMost: 60 },
    ),
  );
}

interface Figures {
  readonly seconds: number;
  readonly mb: number;
}

async function createOnce(signed: TestRepository, say: (text: string) => void): Promise<Figures> {
  const hosts = [...nodes, 'store'];
  const lab = await Lab.up({ name: 'bench-repo', hosts, machines: true, owned: true, say });
  try {
    const store = lab.host('store');
    const url = await signed.serve(store);
    for (const node of nodes) await lab.host(node).writeFile('/etc/apt/sources.list', '');
    const config = join(lab.directory, 'site.yaml');
    const ssh = join(lab.directory, 'ssh_config');
    const example = readFileSync(join(projectRoot, 'examples/web-site.yaml'), 'utf8');
    writeFileSync(config, example.replace('192.0.2.100', floatingIp));
    writeFileSync(
      ssh,
      `IdentityFile ${sshKeyFile(lab.directory)}\nUserKnownHostsFile ${lab.directory}/known_hosts\n`,
    );
    const observer = await lab.observe({ address: floatingIp });
    const begun = performance.now();
    const { exitCode, stdout, stderr } = await lab.execOutside(
      [
        ...[join(projectRoot, 'bin/holdfast'), 'cluster', 'create', '-f', config, '--install'],
        ...['--nodes', nodes.map((node) => `root@${lab.host(node).address()}`).join(',')],
        ...['--repository', `${url}/holdfast`, '--repository-key', signed.keyFile],
        ...['--ssh-config', ssh, '--accept-new-host-keys'],
      ],
      { timeoutMs: 300_000 },
    );
    if (exitCode !== 0) throw new Error(stdout + stderr);
    await observer.waitForAnswer();
    const seconds = Math.round((performance.now() - begun) / 100) / 10;
    await observer.stop();
    const sum = ['awk', '{ bytes += $10 } END { print bytes }', '/var/log/nginx/access.log'];
    const bytes = Number(await store.execOrThrow(sum)) / nodes.length;
    return { seconds, mb: Math.round(bytes / 1e5) / 10 };
  } finally {
    await lab.down();
  }
}
