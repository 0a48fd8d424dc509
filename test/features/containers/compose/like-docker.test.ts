import { describe, expect, test } from 'vitest';
import {
  explained,
  likeDocker,
  withWorkdir,
} from '../../../../src/features/containers/host/like-docker.ts';
import { readContainer } from '../../../../src/features/containers/model/container.ts';
import { configRemarks } from '../../../../src/model/config-file/checks/config-remarks.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';
import { imported } from './imported.ts';

/** A project of services with these keys. */
function project(services: Readonly<Record<string, string>>): string {
  const lines = Object.entries(services).map(
    ([name, keys]) => `  ${name}: { image: "a:1", ${keys} }`,
  );
  return `services:\n${lines.join('\n')}`;
}

const decisionsOf = (text: string): string =>
  imported(text)
    .notes.flatMap((note) => (note.needsDecision ? note.text : []))
    .join('\n');

describe('a service that ends with exit code 0', () => {
  test.each([
    ['', 'allowed'],
    ['restart: no', 'allowed'],
    ['restart: "on-failure:3"', 'allowed'],
    ['restart: always, deploy: { restart_policy: { condition: none } }', 'allowed'],
    ['restart: always', undefined],
    ['restart: unless-stopped', undefined],
    ['deploy: { restart_policy: { condition: any } }', undefined],
    ['ports: ["80:80"]', undefined],
    ['healthcheck: { test: a }', undefined],
  ])('with "%s" may finish: %s', (keys, finish) => {
    expect(imported(project({ job: keys })).parameters.job?.finish).toBe(finish);
  });

  test('is a step with a long start if another one waits for its end', () => {
    const { resources, rules } = imported(
      project({
        app: 'depends_on: { step: { condition: service_completed_successfully } }',
        step: 'healthcheck: { test: a }',
      }),
    );
    expect(resources.step).toMatchObject({
      parameters: { finish: 'required' },
      operations: { startTimeoutMs: 600_000 },
    });
    expect(rules).toEqual([expect.stringContaining('step starts before app')]);
  });
});

describe('services depend on each other', () => {
  test('not at all if the file does not say so, and never move the others', () => {
    const { resources, rules } = imported(project({ a: '', b: '' }), { address: '192.0.2.1/24' });
    expect(rules).toEqual([]);
    expect(resources.ip?.meta).toEqual({});
    for (const { meta } of [resources.a, resources.b].flatMap((it) => it ?? [])) {
      expect(meta).toMatchObject({
        independent: true,
        restarts: expect.toSatisfy((n) => n > 1000),
      });
    }
  });

  test.each([
    ['depends_on: [db]', 'app keeps running without db'],
    ['depends_on: { db: { restart: true } }', /app stops before db$/],
    ['links: ["db:sql"]', /app stops before db$/],
    ['links: [db], depends_on: [db]', 'app keeps running without db'],
    ['depends_on: { db: { required: false } }', 'if both do so at the same time'],
  ])('as %s says', (keys, sentence) => {
    const { rules } = imported(project({ app: keys, db: '' }));
    expect(rules).toHaveLength(1);
    expect(rules[0]).toMatch(sentence);
  });

  test('also with names that make the same id of a rule', () => {
    const long = 'x'.repeat(55);
    const services = { [long]: '', a: `depends_on: [${long}]`, b: `depends_on: [${long}]` };
    expect(imported(project(services)).rules).toHaveLength(2);
  });
});

test.each([
  ['mem_limit: 1g, cpus: 0.5, pids_limit: 100', { memory: '1g', cpus: '0.5', processes: '100' }],
  [
    'deploy: { resources: { limits: { memory: 50M, pids: 9 } } }',
    { memory: '50M', processes: '9' },
  ],
  ['mem_limit: 0, cpus: 0.0, pids_limit: -1', {}],
])('%s are limits', (keys, limits) => {
  const { memory, cpus, processes } = imported(project({ a: keys })).parameters.a ?? {};
  expect({ memory, cpus, processes }).toEqual(limits);
});

test.each([
  [{ a: 'depends_on: [b]', b: 'profiles: [debug]' }, 'it starts without b'],
  [{ a: 'depends_on: [b]', b: 'scale: 0' }, 'it starts without b'],
  [{ a: 'network_mode: "service:b"', b: '' }, 'its own address and routes'],
  [{ a: 'networks: { default: { ipv4_address: 10.0.0.5 } }' }, 'must use the name a'],
  [{ a: 'build: .' }, 'podman build --format docker'],
])('%j needs a decision', (services, words) => {
  expect(decisionsOf(project(services))).toContain(words);
});

describe('podman gets', () => {
  const specOf = (keys: string) =>
    readContainer(imported(project({ a: keys })).parameters.a ?? {}).spec;

  test('port 53 on single addresses', async () => {
    const keys = 'ports: ["53:53/udp", "0.0.0.0:53:5353", "192.0.2.1:54:53"]';
    const ports = (await likeDocker(specOf(keys))).spec.ports.map(({ text }) => text);
    expect(ports).toEqual(expect.arrayContaining(['127.0.0.1:53:53/udp', '127.0.0.1:53:5353/tcp']));
    expect(ports.filter((text) => /^53:|^0\.|:54:/.test(text))).toEqual(['192.0.2.1:54:53/tcp']);
    expect(imported(project({ a: keys })).notes[0]?.text).toContain('port 53 is published on');
  });

  test.each([
    ['user: "1000"', ['0']],
    ['network_mode: host', []],
    ['sysctls: { net.ipv4.ip_unprivileged_port_start: 80 }', ['80']],
  ])('low ports with %s from %j on', async (keys, starts) => {
    const { options } = (await likeDocker(specOf(keys))).spec;
    expect(options.flatMap((it) => /port_start=(\d+)/.exec(it)?.[1] ?? [])).toEqual(starts);
  });

  test.each([
    ['/a:uid=7,size=1m', '--mount=type=tmpfs,destination=/a,tmpfs-size=1m,"tmpfs-mode=1777,uid=7"'],
    ['/a:mode=755', '--tmpfs=/a:mode=755'],
  ])('the tmpfs %s in a form that it accepts', async (tmpfs, option) => {
    expect((await likeDocker(specOf(`tmpfs: "${tmpfs}"`))).spec.options).toContain(option);
  });

  test('a volume for a working directory only if the image lacks that', () => {
    const spec = specOf('working_dir: /work');
    const error = 'workdir "/work" does not exist on container 1f';
    expect(withWorkdir(spec, error)?.options).toContain('--volume=/work');
    expect(withWorkdir(spec, 'image not known')).toBeUndefined();
  });

  test('the name servers and the check of the image', () => {
    const waiting = 'dns: 192.0.2.1, depends_on: { db: { condition: service_healthy } }';
    const { parameters } = imported(project({ a: waiting, db: '' }));
    expect(parameters).toMatchObject({
      a: { options: '--dns=192.0.2.1' },
      db: { health: 'image' },
    });
  });
});

test('port 53 outside a named network has its cause and remedy in the check and in the failed start', () => {
  const text = `cluster: shop
resources:
  dns: { agent: container, with: { image: "a:1", ports: 53/udp } }
  web: { agent: container, with: { image: "a:1", network: shop, ports: 53/tcp } }`;
  const read = readConfig(text);
  expect(read.kind === 'valid' && configRemarks(text, read.config)).toMatchObject([
    { line: 3, hint: expect.stringContaining('network: NAME') },
  ]);
  const error = 'cannot listen on the UDP port: listen udp4 :53: bind: address already in use';
  expect(explained(error, readContainer({ image: 'a:1' }).spec)).toContain('network: NAME');
});
