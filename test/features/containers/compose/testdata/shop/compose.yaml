x-usual: &usual
  restart: unless-stopped
  logging: { driver: json-file }

services:
  proxy:
    <<: *usual
    image: nginx:1.27
    depends_on: [app]
    ports:
      - 80:80
      - { target: 443, published: "8443", host_ip: 192.0.2.100 }
    volumes:
      - type: bind
        source: /srv/shop/nginx.conf
        target: /etc/nginx/nginx.conf
        read_only: true
    networks: [front]

  app:
    image: registry.example/shop/app:${VERSION:-7}
    command: ["serve", "--title", "My shop"]
    env_file: app.env
    environment:
      - DATABASE_HOST=db
      - DATABASE_PASSWORD=${DB_PASSWORD}
      - PRICE=$$5
    secrets: [tls-key]
    depends_on:
      db: { condition: service_healthy }
      migrate: { condition: service_completed_successfully }
    networks:
      front: { aliases: [backend] }
      back:
    cap_drop: [ALL]
    ulimits:
      nofile: { soft: 1024, hard: 4096 }
    mem_limit: 1g
    init: true

  migrate:
    image: registry.example/shop/app:${VERSION:-7}
    command: migrate

  db:
    <<: *usual
    image: postgres:16
    environment:
      POSTGRES_PASSWORD: ${DB_PASSWORD:?choose one}
      PG_VERSION: 16.10
    volumes:
      - data:/var/lib/postgresql/data
    healthcheck:
      test: pg_isready -U "$${POSTGRES_USER:-postgres}" || exit 1
      interval: 5s
      timeout: 4s
      retries: 5
      start_period: 1m30s
    stop_grace_period: 1m
    shm_size: 128mb
    networks: [back]

  debug:
    image: busybox
    profiles: [debug]

networks: { front: , back: }
volumes: { data: }
secrets:
  tls-key: { file: /srv/shop/tls.key }
