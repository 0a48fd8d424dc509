import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runOrThrow } from '../lab/command.ts';
import { projectRoot } from '../lab/project.ts';
import { NpmProject } from '../packaging/npm-project.ts';

let project: NpmProject;
beforeAll(() => {
  project = new NpmProject();
});
afterAll(() => project?.remove());

// npm fetches all that the build needs first, which takes minutes.
it('npm installs the last commit from a git URL, built and with its own Node.js', async () => {
  const said = await project.npm(
    'install',
    '--prefer-offline',
    `git+${pathToFileURL(projectRoot)}`,
  );
  expect(said).not.toContain('EBADENGINE');
  const example = `${projectRoot}/examples/nginx-pair/cluster.yaml`;
  expect(await runOrThrow([project.command, 'config', 'check', example])).toContain('is valid');
  const places = ['ETC', 'STATE', 'RUN'].map((name) => [
    `HOLDFAST_${name}`,
    join(project.directory, name),
  ]);
  const env = { ...process.env, ...Object.fromEntries(places) };
  const init = [project.command, 'cluster', 'init', 'demo', '--link=127.0.0.1'];
  expect(await runOrThrow(init, { env })).toContain('demo');
});
