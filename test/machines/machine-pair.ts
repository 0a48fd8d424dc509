import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import type { Host } from '../lab/host.ts';
import { patientClient } from '../lab/observer-handle.ts';
import { sshKeyFile } from '../lab/ssh.ts';
import { floatingIp, holdfast, MachineCluster, nameSite, until } from './machine-cluster.ts';

const config = `cluster: machines
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx", health: http }
groups:
  site: { members: [ip, web], overlap: allowed, warm-standby: true }
`;

export async function statusOn(host: Host): Promise<StatusReport> {
  return JSON.parse(await holdfast(host, 'status', '--json')).status;
}

export function serverPid(host: Host): Promise<string> {
  return host.execOrThrow(['systemctl', 'show', '-P', 'MainPID', 'nginx']);
}

/** README's pair on booted machines. At first alpha has the vote. */
export class MachinePair {
  readonly cluster: MachineCluster;

  private constructor(cluster: MachineCluster) {
    this.cluster = cluster;
  }

  static async up(name: string, deb: string): Promise<MachinePair> {
    return new MachinePair(
      await MachineCluster.up(name, deb, { hosts: ['alpha', 'bravo'] }, config),
    );
  }

  host(name: string): Host {
    return this.cluster.lab.host(name);
  }

  untilServedBy(host: Host): Promise<void> {
    return until(
      `${host.name} answers`,
      async () => (await this.cluster.active()) === host,
      60_000,
    );
  }

  /** Both nodes have a server, and have nothing left to do. */
  untilWhole(): Promise<void> {
    const isWhole = ({ settled, interim, lease, facts }: StatusReport): boolean =>
      settled &&
      !interim &&
      lease.standing &&
      facts.instances.filter((it) => it.assignment).length === 3;
    const all = () => Promise.all(this.cluster.lab.hosts.map(statusOn));
    return until('the pair is whole', async () => (await all()).every(isWhole), 60_000);
  }

  /** The same server answers every request meanwhile. */
  async undisturbed(host: Host, work: () => Promise<unknown>): Promise<void> {
    const pid = await serverPid(host);
    const observer = await this.cluster.lab.observe({ address: floatingIp, ...patientClient });
    await observer.waitForAnswer({});
    await work();
    await observer.waitForAnswer({});
    const { failures, answers, overlaps } = await observer.stop();
    expect({ failures, overlaps, by: Object.keys(answers) }).toEqual({
      failures: {},
      overlaps: [],
      by: [host.name],
    });
    expect(await serverPid(host)).toBe(pid);
  }

  /** Takes the disk out of a host that is off, and boots it with another one; an unknown one is empty. */
  async bootWithDisk(
    host: Host,
    disks: { readonly out: string; readonly in: string },
  ): Promise<void> {
    const disk = join(this.cluster.lab.directory, 'hosts', host.name, 'disk');
    renameSync(disk, `${disk}.${disks.out}`);
    if (existsSync(`${disk}.${disks.in}`)) renameSync(`${disk}.${disks.in}`, disk);
    await host.powerOn();
    await nameSite(host);
  }

  /** The words of the command that replaces a node by the machine in its place. */
  async replaceCommand(on: Host, gone: Host): Promise<readonly string[]> {
    await on.copyIn(sshKeyFile(this.cluster.lab.directory), '/srv/key');
    await on.execOrThrow(['sh', '-c', 'install -m 600 /srv/key ~root/.ssh/id_ed25519']);
    return [
      'node',
      'replace',
      gone.name,
      `root@${gone.address()}`,
      '--accept-new-host-keys',
      '--yes',
    ];
  }
}
