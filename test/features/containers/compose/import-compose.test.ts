import { describe, expect, test } from 'vitest';
import {
  type ComposeInput,
  importCompose,
} from '../../../../src/features/containers/import/compose/import-compose.ts';
import {
  interpolate,
  readVariables,
} from '../../../../src/features/containers/import/compose/variables.ts';
import { TextBudget } from '../../../../src/import/limits.ts';
import { readConfig } from '../../../../src/model/config-file/read-config.ts';
import { allPrimitives } from '../../../../src/model/resources/resources.ts';

const dollar = '$';

function inputOf(text: string, environment = {}): ComposeInput {
  const absent = { variables: undefined, address: undefined, readFile: () => undefined };
  return { text, directory: '/srv/Shop', environment, ...absent };
}

function imported(text: string, environment = {}) {
  const result = importCompose(inputOf(text, environment));
  const read = readConfig(result.text);
  if (read.kind === 'invalid') throw new Error(result.text);
  const said = result.notes.map((note) => note.text).join('\n');
  return { said, parameters: allPrimitives(read.config)[0]?.parameters };
}

const service = (keys: string): string => `services:\n  web: { image: "a:1", ${keys} }\n`;

describe('a key of a service', () => {
  test.each([
    [
      'ports: [22:22, "[::1]:53:53/udp", "::1:80:80"]',
      { ports: "22:22 '[::1]:53:53/udp' '[::1]:80:80'" },
    ],
    ['volumes: ["./a b:/a:ro,cached", /tmp]', { volumes: "'/srv/Shop/a b:/a:ro' /tmp" }],
    [
      'volumes: [{ type: tmpfs, target: /t, tmpfs: { size: 10mb } }]',
      { options: '--tmpfs=/t:size=10m' },
    ],
    [
      'volumes: [{ type: tmpfs, target: /t, read_only: true, tmpfs: { mode: 01770 } }]',
      { options: '--tmpfs=/t:ro,mode=1770' },
    ],
    [
      'volumes: [{ type: tmpfs, target: /t,  tmpfs: { mode: 1016 } }]',
      { options: '--tmpfs=/t:mode=1770' },
    ],
    ['volumes: [{ type: volume, target: /a }]', { volumes: '/a' }],
    ['entrypoint: []', { entrypoint: '' }],
    ['healthcheck: { test: [CMD, curl, -f, "a b"] }', { health: "curl -f 'a b'" }],
    ['healthcheck: { interval: 1s }', { health: 'image' }],
    ['container_name: w, links: []', { network: 'shop', aliases: 'web w' }],
    ['network_mode: host', { network: 'host' }],
    ['hostname: rabbit', { aliases: 'web rabbit', options: '--hostname=rabbit' }],
    [
      'security_opt: ["seccomp:./a.json", seccomp=unconfined]',
      { options: '--security-opt=seccomp=/srv/Shop/a.json --security-opt=seccomp=unconfined' },
    ],
    ['extra_hosts: ["a=192.0.2.1"], tty: yes', { options: '--tty --add-host=a:192.0.2.1' }],
    [
      'environment: { MODE: 0755, ALLOW_EMPTY_PASSWORD: yes }',
      { 'env.MODE': '0755', 'env.ALLOW_EMPTY_PASSWORD': 'yes' },
    ],
  ])('%s is converted', (keys, parameters) => {
    expect(imported(service(keys)).parameters).toMatchObject(parameters);
  });

  test.each([
    ['ports: [80]', 'port 80 is published as 80'],
    ['ports: [80:80], network_mode: host', 'it has no effect with network_mode'],
    ['network_mode: "service:vpn"', 'network_mode: service:vpn'],
    ['build: .', 'build localhost/a:1 with podman'],
    ['volumes: ["C:\\\\data:/data"]', 'it needs absolute paths of Linux'],
    ['volumes: [{ type: bind, source: /a, target: /a, bind: { new: 1 } }]', 'new of bind'],
    [
      'volumes: [./db:/data]',
      'only the node of its first start has /srv/Shop/db: write `data: local`',
    ],
    ['volumes: [/data]', 'only the node of its first start has the volume at /data'],
    ['volumes: [/development:/a:ro]', '/development must exist on each node'],
    ['environment: [UNSET]', 'the variable UNSET: it has no value'],
    ['user: $NOBODY', 'the variable NOBODY has no value'],
    ['deploy: { replicas: 3 }', 'one container runs'],
    ['restart: "no", ports: ["80:80"]', 'the cluster restarts it'],
    ['pull_policy: always', 'pull: newer'],
    ['healthcheck: { test: a, new: 1 }', 'new of healthcheck'],
    ['constructor: 1', 'constructor of web: it has no counterpart'],
  ])('%s is named', (keys, words) => {
    expect(imported(service(keys)).said).toContain(words);
  });
});

describe('a password', () => {
  test.each([
    'DATABASE_URL=postgres://shop:horse@db/shop',
    'CACHE=redis://:horse@cache',
    'DSN=host=db password=horse',
    'MYSQL_PWD=horse',
    'MYSQL_ROOT_PASSWORD=12345',
  ])('in %s becomes a secret', (variable) => {
    const name = variable.replace(/=.*/, '');
    expect(imported(service(`environment: ["${variable}"]`)).parameters).toMatchObject({
      [`env.${name}`]: `secret://shop-${name.toLowerCase()}`,
    });
  });

  test.each(['URL=http://a:80/b@c', 'URL=ssh://git@a', 'PASSWORD_MIN_LENGTH=8', 'PWD=a'])(
    'is not in %s',
    (variable) => {
      expect(imported(service(`environment: ["${variable}"]`)).said).toBe('');
    },
  );

  test('is a secret wherever it is, in any order of the services', () => {
    const app = `  app:
    image: a:1
    environment:
      { A: kiwi7lantern, DSN: "shop:kiwi7lantern@tcp(db)/shop", REDISPASS: otter4meadow, B: x-maple9,
        C: a%2Fb%2Bc, D: from-a-file, PGDATA: /var/lib/postgresql, BYPASS: proxy }\n`;
    const db = `  db:
    image: b:1
    environment: { MYSQL_PASSWORD: kiwi7lantern, URL: "redis://:maple9@c", PASS: a/b+c, DBPASS: postgres }\n`;
    for (const services of [app + db, db + app]) {
      const text = `services:\n${services}secrets: { key: { file: key.txt } }\n`;
      const result = importCompose({ ...inputOf(text), readSecret: () => 'from-a-file' });
      expect(result.text).not.toMatch(/kiwi|otter|maple|a.b.c\b|2Fb|from-a-file/);
      expect(result.text).toMatch(/PGDATA: \/var\/lib\/postgresql[\s,]+env.BYPASS: proxy/);
      expect(result.secrets.get('shop-dsn')).toEqual({ value: 'shop:kiwi7lantern@tcp(db)/shop' });
    }
  });

  test('does not get the secret of a file with the name of its variable', () => {
    const text = `${service('environment: [DB_PASS=horse], secrets: [db_pass]')}secrets: { db_pass: { file: a } }`;
    expect(Object.fromEntries(importCompose(inputOf(text)).secrets)).toEqual({
      'shop-db_pass': { file: '/srv/Shop/a' },
      'shop-db_pass-2': { value: 'horse' },
    });
  });

  test('that two variables have is stored once', () => {
    const { said } = imported(service('environment: [A_PASSWORD=horse, B_PASSWORD=horse]'));
    expect(said.match(/secret set/g)).toHaveLength(1);
    expect(said).toContain('B_PASSWORD has the same value as A_PASSWORD');
  });

  test.each([
    ['command: redis-server --requirepass horse', 'command'],
    ['command: [serve, "--db=mysql://a:horse@db"]', 'command'],
    ['healthcheck: { test: mysqladmin ping --password=horse }', 'health'],
    ['healthcheck: { test: mysqladmin ping -phorse }, environment: [A_PASSWORD=horse]', 'health'],
    ['healthcheck: { test: mysqladmin ping --password=$$PASSWORD }', undefined],
    ['command: --default-authentication-plugin=mysql_native_password --a', undefined],
    ['command: login horse77, environment: [A_PASSWORD=horse77]', 'command'],
    ['command: postgres -c a=1, environment: [A_PASSWORD=postgres]', undefined],
  ])('that remains in %s is named: %s', (keys, key) => {
    const { said } = imported(service(keys));
    expect(/(\w+) seems to contain a password/.exec(said)?.[1]).toBe(key);
  });
});

test('a random port does not take one that another service has', () => {
  const { said, parameters } = imported(
    `${service('ports: [80, 81, 80/udp]')}  b: { image: "b:1", ports: [81, "80:8080"] }\n`,
  );
  expect(parameters?.ports).toBe('81:81 80:80/udp');
  expect(said).toContain('the port 80: it is random, and 80 is in use');
  expect(said).toContain('the port 81: it is random, and 81 is in use');
});

test.each([
  ['', 'it has no `services:`'],
  ['services: {}', 'no service to start'],
  ['services: [a]', 'services must be a map'],
  ['services:\n  a: {}\n  a: {}', 'Map keys must be unique'],
  ['services: &a { web: *a }', 'aliases never end'],
  ['services: { web: { command: a } }', 'neither image nor build'],
  ['include: [a.yaml]', 'include is not supported'],
  [service('restart: often'), 'restart has'],
  [service('mem_limit: 1k'), 'at least 6m'],
  [service('user: !root a'), 'the tag !root has no meaning'],
  [service('depends_on: [db]'), 'depends on db, which is not a service'],
  [service('depends_on: [web]'), 'depends on itself'],
  [service('volumes: [{ type: tmpfs, target: /t, tmpfs: { mode: rwx } }]'), 'is not a file mode'],
  [service('volumes: ["data:/a"]'), 'not defined under volumes:'],
  [service('volumes: ["$PLACE:/a"]'), 'whose source is empty'],
  [service('ports: [http]'), 'is not a port'],
  [service('stop_grace_period: 5'), 'is not a duration'],
])('%j is refused', (text, words) => {
  expect(() => imported(text)).toThrow(words);
});

test.each([
  [`\`\`\`yaml\n${service('')}\`\`\`\n`, 'remove the lines'],
  ['name:\u00a0shop\nservices: {}', 'no-break spaces'],
])('%j, copied from a web page, is refused with its cause', (text, words) => {
  expect(() => imported(text)).toThrow(
    expect.objectContaining({ hint: expect.stringContaining(words) }),
  );
});

describe('variables', () => {
  const values: Readonly<Record<string, string>> = { A: 'a', EMPTY: '' };
  const scope = {
    at: { line: 1 },
    valueOf: (name: string) => values[name],
    onUnset: () => {},
    budget: new TextBudget(),
  };

  test.each([
    ['%A %{A}b %%A % %1', 'a ab %A % %1'],
    ['%{EMPTY:-x}|%{EMPTY-x}|%{B-x}', 'x||x'],
    ['%{EMPTY:+x}|%{EMPTY+x}|%{B+x}', '|x|'],
    ['%{B:-%{C:-%{A}}} %{EMPTY?needed}', 'a '],
  ])('%s is %s, with a dollar sign for each percent sign', (text, expected) => {
    expect(interpolate(text.replaceAll('%', dollar), scope)).toBe(expected.replaceAll('%', dollar));
  });

  test.each(['{A', '{}', '{A B}', '{EMPTY:?needed}'])(
    '%s after a dollar sign is refused',
    (text) => {
      expect(() => interpolate(dollar + text, scope)).toThrow(/brace|variable/);
    },
  );

  test('are read from a file as Compose reads it', () => {
    const lines = [
      '\ufeff# a',
      '',
      'B = b c # d',
      'C=a#b',
      "D='$A'",
      'E="$B\\t\\$A\\""',
      'F="1',
      '2"',
      'A',
      'G',
      'H=',
    ];
    expect(Object.fromEntries(readVariables('.env', lines.join('\r\n'), scope))).toEqual({
      A: 'a',
      B: 'b c',
      C: 'a#b',
      D: '$A',
      E: 'b c\t$A"',
      F: '1\n2',
      H: '',
    });
    expect(() => readVariables('.env', 'A="b\nC=d', scope)).toThrow('closed quotes');
  });
});
