import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';
import { sshKeyFile } from '../lab/ssh.ts';
import { floatingIp, TestPackages } from '../machines/machine-cluster.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const secondsMost = 60;
const example = join(projectRoot, 'examples/web-site.yaml');

/**
 * From three bare servers to a site behind a floating IP, by the three commands of README: what somebody waits on the first
 * of the servers until a client outside is answered.
 */
export async function create({ runs, report, progress }: BenchOptions): Promise<void> {
  const packages = new TestPackages();
  const { deb } = await packages.current();
  const untilAnswer: number[] = [];
  const commands: number[] = [];
  try {
    for (let run = 0; run < runs; run += 1) {
      const found = await createOnce(deb, progress);
      untilAnswer.push(found.untilAnswerS);
      commands.push(found.commandsS);
      progress(`${run + 1} of ${runs}: ${JSON.stringify(found)}`);
    }
  } finally {
    packages.remove();
  }
  const title = { name: 'create', unit: 's' };
  const target = { medianMost: secondsMost };
  const metric = 'until the floating IP answers';
  report(measurement({ ...title, metric }, untilAnswer, target));
  report(measurement({ ...title, metric: 'the three commands' }, commands, target));
}

async function createOnce(
  deb: string,
  say: (text: string) => void,
): Promise<{ readonly untilAnswerS: number; readonly commandsS: number }> {
  const lab = await Lab.up({ name: 'bench-create', hosts: 3, machines: true, owned: true, say });
  try {
    const [first] = lab.hosts;
    if (first === undefined) throw new Error('no host');
    await letIn(lab, first);
    await first.copyIn(deb, '/srv/holdfast.deb');
    const config = readFileSync(example, 'utf8').replace('192.0.2.100', floatingIp);
    await first.writeFile('/srv/web-site.yaml', config);
    const nodes = lab.hosts.map(({ name }) => `root@${name}`).join(',');
    const observer = await lab.observe({ address: floatingIp });
    const begun = performance.now();
    const answered = observer.waitForAnswer().then(() => performance.now() - begun);
    for (const line of [
      'apt-get install -y /srv/holdfast.deb',
      `holdfast cluster create -f /srv/web-site.yaml --nodes ${nodes} --package /srv/holdfast.deb`,
      `ssh root@${first.name} holdfast status`,
    ]) {
      await first.execOrThrow(['sh', '-c', line], { timeoutMs: 170_000 });
    }
    const commandsMs = performance.now() - begun;
    const answeredMs = await answered;
    await observer.stop();
    return { untilAnswerS: rounded(answeredMs), commandsS: rounded(commandsMs) };
  } finally {
    await lab.down();
  }
}

/** Its root comes into all servers, and knows them. */
async function letIn(lab: Lab, first: Host): Promise<void> {
  await first.copyIn(sshKeyFile(lab.directory), '/srv/ssh-key');
  const names = lab.hosts.map(({ name }) => name).join(' ');
  const script = `install -m 600 /srv/ssh-key ~root/.ssh/id_ed25519
    ssh-keyscan ${names} > ~root/.ssh/known_hosts 2>/dev/null`;
  await first.execOrThrow(['sh', '-c', script], { env: { HOME: '/root' } });
}

function rounded(ms: number): number {
  return Math.round(ms / 100) / 10;
}
