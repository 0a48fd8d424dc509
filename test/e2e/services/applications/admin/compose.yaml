# The database has only the volume that its image declares.
services:
  postgres:
    image: localhost/postgres:15
    restart: always
    environment:
      POSTGRES_PASSWORD: battery-staple
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -h 127.0.0.1"]
      interval: 10s
  adminer:
    image: localhost/adminer:4.8
    restart: always
    depends_on:
      postgres:
        condition: service_healthy
    ports:
      - "8082:8080"
