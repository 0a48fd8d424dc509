import { expect, test } from 'vitest';
import { answerFor, maskedAs } from '../../src/api/masked-answer.ts';
import type { ApiResponse } from '../../src/api/requests.ts';
import { beyondLease } from '../../src/model/agents/beyond-lease.ts';
import { masksForSecrets } from '../../src/model/config-file/masks-for-secrets.ts';
import { allPrimitives } from '../../src/model/resources/resources.ts';
import type { AccessRole } from '../../src/model/security/access.ts';
import { configOf } from '../cli/support/status-fixture.ts';

const source = `cluster: shop
resources:
  app:
    agent: process
    with: { command: "app hush1", environment: "DB=hush2", directory: /srv/app }
    fit: { check: "probe hush3" }
  queue:
    agent: "ocf:shop:queue"
    with: { url: "postgres://ann:x@db/shop", login: hush4, zone: east, key: "secret://queue" }
  web: { agent: process, with: { command: web, ready: "probe hush7" } }
  api: { agent: process, with: { command: api, ready: 8080 } }
  box:
    agent: container
    with:
      { image: "docker.io/library/mariadb:11", env.MYSQL_PWD: hush8, env.APP_DSN: hush9-4711, entrypoint: init hush10,
        health: ping hush11, options: --label=hush12, secret.db: hush13 }
  share:
    agent: "ocf:heartbeat:Filesystem"
    with: { device: /srv/a, directory: /srv/b, fstype: ext4, options: "bind,login=hush14" }
  pod: { agent: "ocf:heartbeat:podman", with: { image: a, run_opts: "-e A=hush15 --cgroups=split" } }
rules:
  - never: { resource: queue, when: zone != with.zone }
fencing:
  devices:
    bmc: { agent: fence_ipmilan, nodes: [alpha], with: { ip: 192.0.2.9, hexadecimal_kg: hush16 } }
alerts:
  chat: { script: /usr/bin/chat, to: ["https://chat.example/hush17"], with: { room: hush18 } }
tasks:
  dump: { run: "backup hush5", environment: { DB: hush6 } }
  unit: { run: "systemd:dump" }
`;

const config = configOf(source);
const answer: ApiResponse = { kind: 'config', isCurrent: true, version: 1, config, source };
const seenBy = (role: AccessRole, any: unknown): string =>
  JSON.stringify(answerFor(role, any as ApiResponse, () => config));

test('the roles below operate see only the parameters that are declared public', () => {
  for (const seen of [seenBy('view', answer), seenBy('register', answer)]) {
    expect(seen).not.toContain('hush');
    const shown = ['/srv/app', 'systemd:dump', 'mariadb:11', '8080', '192.0.2.9', 'secret://queue'];
    for (const text of [...shown, '"zone":"east"']) expect(seen).toContain(text);
  }
  expect(answerFor('operate', answer)).toBe(answer);
});

test('variants and the definitions of running instances are masked like their resource', () => {
  const variants = [{ parameters: { user: 'ann', 'env.A': 'hush' } }];
  const image = { running: [{ agent: { kind: 'container' }, parameters: {}, variants }] };
  expect(seenBy('view', { kind: 'state', state: { image } })).toContain(
    '{"user":"ann","env.A":"***"}',
  );
});

test('the masked configuration gives the same warnings, and cannot be applied', () => {
  const masked = maskedAs(config);
  expect(answerFor('view', answer, () => config)).toMatchObject({ config: masked });
  expect(allPrimitives(masked).map(beyondLease)).toEqual(allPrimitives(config).map(beyondLease));
  expect(masksForSecrets(masked, config).map(({ path }) => path.join('.'))).toEqual(
    expect.arrayContaining(['resources.box.with.env.APP_DSN', 'resources.share.with.options']),
  );
});

test('a private value is masked in the message of an agent', () => {
  const events = [{ what: { kind: 'failed', reason: 'login hush9-4711 with hush8 refused' } }];
  expect(seenBy('view', { kind: 'events', events })).toContain('login *** with *** refused');
});

test.each([
  [
    'resource create a container image=b env.A=hush c',
    'resource create a container image=b env.A=***',
  ],
  [
    'resource set a stickiness=5 "with.command=b hush"',
    'resource set a stickiness=5 with.command=***',
  ],
  ['task create a "backup hush"', 'task create a ***'],
  ['run login hush on alpha', 'run ***'],
  ['move web to alpha', 'move web to alpha'],
])('the audit shows the role view no private value of: %s', (what, shown) => {
  const audit = { kind: 'audit', records: [{ what, command: what }] };
  expect(JSON.parse(seenBy('view', audit)).records).toEqual([{ what: shown, command: shown }]);
});
