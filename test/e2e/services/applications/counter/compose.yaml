services:
  redis:
    image: localhost/redis:7.0
    restart: unless-stopped
    command: redis-server --appendonly yes --appendfsync always --protected-mode no
    volumes:
      - ./data:/data
  web:
    image: localhost/webdis:0.1
    restart: unless-stopped
    depends_on:
      - redis
    environment:
      REDIS_HOST: redis
    ports:
      - "8083:7379"
