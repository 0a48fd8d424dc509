import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { prepare } from '../../build/prepare.ts';
import { parseFenceMetadata } from '../../src/runtime/fence/fence-metadata.ts';
import { parseAgentMetadata } from '../../src/runtime/resources/ocf.ts';
import { runOrThrow } from '../lab/command.ts';
import { projectRoot } from '../lab/project.ts';

type Users = Readonly<Record<string, { readonly agent: string; readonly with?: object }>>;

const directory = join(projectRoot, 'examples/cloud');

/** Only for the metadata, and without a network: every other action of these agents asks the cloud. */
function offline(...argv: readonly string[]): Promise<string> {
  return runOrThrow(['unshare', '--net', 'env', 'OCF_ROOT=/usr/lib/ocf', ...argv]);
}

async function parametersOf(
  agent: string,
): Promise<readonly { readonly name: string; readonly required: boolean }[] | undefined> {
  if (agent.startsWith('fence_')) {
    const metadata = parseFenceMetadata(await offline(`/usr/sbin/${agent}`, '-o', 'metadata'));
    // holdfast sets these itself.
    return metadata?.parameters.filter(({ name }) => !['action', 'plug', 'port'].includes(name));
  }
  const program = join('/usr/lib/ocf/resource.d', ...agent.split(':').slice(1));
  return parseAgentMetadata(await offline(program, 'meta-data'))?.parameters;
}

describe('examples/cloud', () => {
  beforeAll(async () => {
    expect(await prepare({ packages: ['fence-agents', 'resource-agents'] })).toEqual([]);
  });

  test.each(readdirSync(directory))("%s has the parameters of Debian's agents", async (file) => {
    const { resources, fencing } = parse(readFileSync(join(directory, file), 'utf8')) as {
      readonly resources: Users;
      readonly fencing: { readonly devices: Users };
    };
    const users = [...Object.values(resources), ...Object.values(fencing.devices)].filter(
      ({ agent }) => !agent.startsWith('systemd:'),
    );
    expect(users).toHaveLength(2);
    for (const { agent, with: values = {} } of users) {
      const parameters = (await parametersOf(agent)) ?? [];
      const given = Object.keys(values);
      const required = parameters.filter((it) => it.required).map(({ name }) => name);
      expect(
        parameters.map(({ name }) => name),
        agent,
      ).toEqual(expect.arrayContaining(given));
      expect(given, agent).toEqual(expect.arrayContaining(required));
    }
  });
});
