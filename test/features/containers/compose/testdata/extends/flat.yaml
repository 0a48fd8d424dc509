# The output of `docker compose config` 5.5.1 for compose.yaml in /srv/shop.
name: shop
services:
  cache:
    image: cache:1
    networks:
      default: null
    restart: always
  db:
    image: db:1
    networks:
      default: null
    restart: always
  web:
    cap_add:
      - NET_ADMIN
      - NET_RAW
    command:
      - serve
      - --port
      - "80"
    depends_on:
      cache:
        condition: service_started
        required: true
      db:
        condition: service_healthy
        required: true
    deploy:
      resources:
        limits:
          cpus: 0.5
          memory: "536870912"
    dns:
      - 192.0.2.1
      - 192.0.2.2
    environment:
      EMPTY: ""
      FROM: web
      LEVEL: "3"
      MODE: web
      ONLY: lib
      PRICE: $$5
    extra_hosts:
      - mail=192.0.2.25
      - news=192.0.2.119
    healthcheck:
      test:
        - CMD
        - check
        - web
      interval: 5s
      retries: 5
    image: app:1
    labels:
      team: shop
      tier: front
    networks:
      default:
        aliases:
          - www
    ports:
      - mode: ingress
        target: 80
        published: "80"
        protocol: tcp
      - mode: ingress
        target: 443
        published: "443"
        protocol: tcp
    restart: always
    ulimits:
      nofile: 100
      nproc: 50
    user: "1000"
    volumes:
      - type: bind
        source: /srv/shop/lib/deep/certs
        target: /certs
        read_only: true
        bind: {}
      - type: bind
        source: /srv/shop/site
        target: /www
        read_only: true
        bind: {}
      - type: bind
        source: /srv/shop/shared
        target: /shared
        read_only: true
  worker:
    cap_add:
      - NET_ADMIN
      - NET_RAW
    depends_on:
      cache:
        condition: service_started
        required: true
      db:
        condition: service_healthy
        restart: true
        required: true
    deploy:
      resources:
        limits:
          cpus: 0.5
          memory: "536870912"
    dns:
      - 192.0.2.1
      - 192.0.2.2
    environment:
      EMPTY: ""
      FROM: web
      LEVEL: "3"
      MODE: worker
      ONLY: lib
      PRICE: $$5
    extra_hosts:
      - mail=192.0.2.25
      - news=192.0.2.119
    healthcheck:
      test:
        - CMD
        - check
        - web
      interval: 5s
      retries: 5
      disable: true
    image: app:1
    labels:
      team: shop
      tier: front
    networks:
      default: null
    restart: always
    ulimits:
      nofile: 100
      nproc: 50
    user: "1000"
    volumes:
      - type: bind
        source: /srv/shop/spool
        target: /spool
        read_only: true
        bind: {}
networks:
  default:
    name: shop_default
