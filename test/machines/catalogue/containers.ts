import type { DebianRelease } from '../../lab/machine-image.ts';
import { podmanOf, podmanSettings } from '../machine-podman.ts';
import { type Row, unit } from './row.ts';

/** Prints an image whose program `/serve PORT` is a web server that exits on SIGTERM. */
const image = `(mkdir -p /srv/image/bin; cd /srv/image; cp /bin/busybox bin; echo hello >index.html
  printf '%s\\n' '#!/bin/busybox sh' 'trap "exit 0" TERM' '/bin/busybox httpd -f -p $1 & wait $!' >serve
  chmod +x serve; tar -c .)`;

/** The lab's disks are overlays, on which Docker cannot make others. */
const startDocker = `if ! systemctl is-active --quiet docker; then
  mkdir -p /etc/docker; echo '{ "storage-driver": "vfs" }' >/etc/docker/daemon.json
  systemctl add-wants multi-user.target docker.service; systemctl start docker
  ${image} | docker import - localhost/web
fi`;

const afterDocker = '[Unit] | Requires=docker.service | After=docker.service | [Service]';

function dockerPackages(release: DebianRelease): readonly string[] {
  const client = release === 'bookworm' ? [] : ['docker-cli'];
  return ['docker.io', ...client, 'docker-compose', 'busybox-static'];
}

function webServer(port: number): Pick<Row, 'client' | 'port' | 'server'> {
  const server = new RegExp(`^/bin/busybox httpd -f -p ${port}$`);
  return { client: `curl -fsS http://$IP:${port}/`, port, server };
}

function docker(name: string, port: number, service: string): Omit<Row, 'title'> {
  return {
    name,
    packages: dockerPackages,
    units: { [`${name}.service`]: `${afterDocker} | ${service}` },
    setUp: startDocker,
    resource: unit(name),
    leaseClass: 'stop',
    ...webServer(port),
  };
}

function compose(name: string, port: number, start: string): Omit<Row, 'title'> {
  const web = `{ image: localhost/web, command: /serve ${port}, ports: ["${port}:${port}"] }`;
  const service = `WorkingDirectory=/srv/${name} | ${start} | ExecStop=docker-compose down`;
  return {
    ...docker(name, port, service),
    setUp: `${startDocker}
      mkdir /srv/${name}; echo 'services: { web: ${web} }' >/srv/${name}/docker-compose.yml`,
  };
}

/** Web servers in containers. */
export const containers: readonly Row[] = [
  {
    title: 'a unit with `docker run`',
    ...docker(
      'docker-run',
      8011,
      'ExecStartPre=-docker rm -f web | ExecStart=docker run --rm --name web -p 8011:8011 localhost/web /serve 8011 | ExecStop=docker stop web',
    ),
  },
  {
    title: 'a unit with `docker-compose up`',
    ...compose('compose-up', 8012, 'ExecStart=docker-compose up'),
  },
  {
    title: 'a one-shot unit with `docker-compose up -d`',
    ...compose(
      'compose-detached',
      8013,
      'Type=oneshot | RemainAfterExit=yes | ExecStart=docker-compose up -d',
    ),
  },
  {
    name: 'podman',
    title: 'a container of podman',
    packages: (release) => [...podmanOf[release], 'busybox-static'],
    setUp: `${podmanSettings}\n${image} | podman import - localhost/web`,
    resource:
      '{ agent: container, with: { image: localhost/web, network: host, command: /serve 8014 } }',
    leaseClass: 'pause',
    ...webServer(8014),
    keepsProcesses: true,
  },
];
