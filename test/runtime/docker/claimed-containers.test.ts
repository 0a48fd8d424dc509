import { expect, test } from 'vitest';
import { claimedContainers } from '../../../src/runtime/docker/claimed-containers.ts';
import { handedWork } from '../../../src/runtime/hazards/handed-work.ts';

function composed(project, service, directory, file = 'compose.yml') {
  const own = { project, service, 'project.working_dir': directory, 'project.config_files': file };
  const labels = Object.entries(own).map(([key, value]) => [`com.docker.compose.${key}`, value]);
  return {
    name: `${project}-${service}`,
    image: service,
    labels: Object.fromEntries(labels),
    createdMs: 0,
  };
}

const all = [
  { name: 'old', image: 'nginx', labels: {}, createdMs: 0 },
  { name: 'new', image: 'nginx', labels: {}, createdMs: 2000 },
  ...['one', 'two'].map((name) => ({ name, image: 'twin', labels: {}, createdMs: 2000 })),
  composed('shop', 'web', '/srv/shop'),
  composed('shop', 'db', '/srv/shop'),
  composed('blue', 'app', '/srv/both', '/srv/both/blue.yml'),
  composed('green', 'app', '/srv/both', '/srv/both/green.yml'),
];
const workOf = (line) =>
  handedWork({ argv: line.split(' '), directory: '/srv/shop', startedMs: 1000 });

test.each([
  ['/usr/bin/docker run --rm --name old nginx --name new', 'old'],
  ['/usr/bin/env A=1 docker container run --name=old nginx', 'old'],
  ['docker start -a old', 'old'],
  ['docker run --rm nginx', 'new'],
  ['docker run --rm twin', ''],
  ['docker run --name $NAME nginx', ''],
  ['docker compose up -d --pull always', 'shop-web shop-db'],
  ['/usr/bin/python3 /usr/bin/docker-compose -f compose.yml up web', 'shop-web'],
  ['docker compose -f /srv/both/blue.yml up', 'blue-app'],
  ['docker compose -p green up', 'green-app'],
  ['docker compose --project-directory /srv/both up', ''],
])('`%s` has the containers "%s"', (line, names) => {
  expect(
    claimedContainers(workOf(line).containers, all)
      .map(({ name }) => name)
      .join(' '),
  ).toBe(names);
});

test.each([
  ['docker exec old run', undefined],
  ['docker compose pull', undefined],
  ['systemd-run --scope server', undefined],
  [
    'systemd-run --wait -u inner server -u other',
    { program: 'systemd-run', units: ['inner.service'] },
  ],
  ['systemd-run --wait server -u other', { program: 'systemd-run' }],
  ['virsh start --console guest', { program: 'virsh' }],
])('`%s` has no containers', (line, work) => {
  expect(workOf(line)).toEqual(work);
});
