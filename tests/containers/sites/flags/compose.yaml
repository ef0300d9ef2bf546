# Only flags, on a folder of the host that the engine creates for root.
services:
  shop:
    image: shop
    environment:
      REDIS_URL: redis://redis:6379/1
    ports: ["127.0.0.1:8000:8000"]
    depends_on: {redis: {condition: service_healthy}}

  redis:
    image: redis
    command: --save 60 1 --loglevel warning --maxmemory 256mb --maxmemory-policy allkeys-lru
    volumes: ["./data:/data"]
    restart: unless-stopped
    healthcheck:
      test: [CMD-SHELL, redis-cli ping | grep PONG]
      retries: 100
