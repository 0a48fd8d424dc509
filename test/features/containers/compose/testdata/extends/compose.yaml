name: shop
services:
  db: { image: "db:1", restart: always }
  cache: { image: "cache:1", restart: always }
  web:
    extends: { file: lib/common.yaml, service: app }
    environment: [MODE=web, EMPTY=]
    env_file: web.env
    command: [serve, --port, "80"]
    ports: ["443:443", { target: 80, published: "80" }]
    volumes: ["./site:/www:ro"]
    dns: [192.0.2.2, 192.0.2.1]
    cap_add: [NET_RAW, NET_ADMIN]
    labels: { tier: front }
    healthcheck: { test: [CMD, check, web], retries: 5 }
    ulimits: { nofile: 100 }
    extra_hosts: { mail: 192.0.2.25, news: 192.0.2.119 }
    depends_on: [cache]
    networks: { default: { aliases: [www] } }
    deploy: { resources: { limits: { cpus: "0.5" } } }
  worker:
    extends: web
    ports: !reset []
    healthcheck: { disable: true }
    volumes: !override ["./spool:/spool:ro"]
    environment: { MODE: worker }
    command:
    depends_on: { db: { restart: true } }
    networks: !reset null
