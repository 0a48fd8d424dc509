import { expect, test } from 'vitest';
import { imported } from './imported.ts';

const text = `services:
  db: { image: "db:1" }
  web:
    image: "web:1"
    MORE
    devices:
      - { source: /dev/a, target: /dev/a, MORE }
    ulimits:
      nofile: { soft: 1, hard: 2, MORE }
    ports:
      - { target: 80, published: 80, MORE }
    depends_on:
      db: { condition: service_started, MORE }
    healthcheck: { test: "true", MORE }
    networks:
      front: { aliases: [www], MORE }
    volumes:
      - { source: data, target: /data, MORE }
    secrets:
      - { source: key, MORE }
    configs: [page]
    deploy:
      resources:
        limits: { memory: 1g, MORE }
networks:
  front: { MORE }
volumes:
  data:
    external: { name: old, MORE }
  MORE
secrets:
  key: { file: /etc/key, MORE }
configs:
  page: { file: /etc/page, MORE }
MORE
`;

test('a key that nobody knows is named with its line wherever it stands', () => {
  const lines = text.split('\n').flatMap((line, i) => (line.includes('MORE') ? i + 1 : []));
  const { notes } = imported(text.replaceAll('MORE', 'novelty: {}'));
  const named = notes
    .filter((note) => note.kind === 'left-out' && note.text.startsWith('novelty'))
    .flatMap(({ line = 0, also = [] }) => [line, ...also]);
  expect(named.toSorted((a, b) => a - b)).toEqual(lines);
});
