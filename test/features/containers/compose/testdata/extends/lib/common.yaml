services:
  app:
    extends: { file: deep/base.yaml, service: base }
    environment: { MODE: app, LEVEL: "${LEVEL:-3}", PRICE: $$5 }
    env_file: [app.env]
    command: run
    ports: ["80:80"]
    volumes:
      - ./pages:/www
      - { type: bind, source: ../shared, target: /shared, read_only: true }
    dns: 192.0.2.1
    cap_add: [NET_ADMIN]
    labels: [tier=back, team=shop]
    healthcheck: { test: check app, interval: 5s }
    ulimits: { nofile: { soft: 10, hard: 20 }, nproc: 50 }
    extra_hosts: [mail=192.0.2.25]
    depends_on:
      db: { condition: service_healthy }
      cache: { condition: service_healthy }
    networks: [default]
    deploy: { resources: { limits: { memory: "536870912" } } }
  unused: { image: "${MISSING:-none}" }
