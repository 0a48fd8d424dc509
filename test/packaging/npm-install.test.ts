import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { webConfig } from '../e2e/cluster.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { projectRoot } from '../lab/project.ts';
import { installWeb } from '../lab/web.ts';
import { NpmProject } from './npm-project.ts';

const megabyte = 1024 * 1024;

describe('the package that `npm pack` makes, installed by npm', () => {
  let project: NpmProject;
  let lab: Lab;
  let host: Host;
  beforeAll(async () => {
    project = new NpmProject();
    lab = await Lab.up({ name: `npm-${process.pid % 100_000}`, hosts: 1, owned: true });
    host = lab.host('alpha');
  });
  afterAll(async () => {
    await lab?.down();
    project?.remove();
  });

  it('is small, and brings nothing but its own Node.js and the library for system calls', async () => {
    await project.npm('pack', projectRoot, '--silent');
    const [tarball = ''] = readdirSync(project.directory).filter((name) => name.endsWith('.tgz'));
    expect(statSync(join(project.directory, tarball)).size).toBeLessThan(5 * megabyte);
    const said = await project.npm('install', '--prefer-offline', `./${tarball}`);
    expect(said).not.toContain('EBADENGINE');
    expect(said).toContain('added 3 packages');
  });

  it('has a command that runs', async () => {
    expect(await host.execOrThrow([project.command, '--help'])).toContain('holdfast');
    const check = [project.command, 'config', 'check', '-'];
    const said = await host.execOrThrow(check, { input: webConfig('default') });
    expect(said).toContain('cluster lab is valid');
  });

  it('makes a cluster and runs its node', async () => {
    await installWeb(host);
    const links = [0, 1].map((link) => `--link=${host.address(link)}`);
    const init = [project.command, 'cluster', 'init', 'lab', ...links, '--file=-'];
    const advice = await host.execOrThrow(init, { input: webConfig('default') });
    expect(advice).toContain('next: holdfast agent (for a trial: a server needs the package');
    const env = { HOLDFAST_RESET: '/run/lab/sysrq' };
    await host.startUnit({ name: 'holdfast', argv: [project.command, 'agent'], env });
    const query = [project.command, 'wait', '--timeout=60s'];
    await expect.poll(async () => (await host.exec(query)).exitCode).toBe(0);
    expect(await host.execOrThrow([project.command, 'status'])).toContain('1 of 1 nodes');
    expect(await host.execOrThrow(['/var/lib/holdfast/commands/crm_node', '-n'])).toBe('alpha\n');
  });
});
