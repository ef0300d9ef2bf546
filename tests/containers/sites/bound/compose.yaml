# A bound on the store's size. Redis ignores the variable, and Holdfast ignores maxmemory.
services:
  shop:
    image: shop
    environment:
      REDIS_URL: redis://redis:6379
    ports: ["127.0.0.1:8000:8000"]
    depends_on: [redis]

  redis:
    image: redis
    command: --maxmemory 20mb --maxmemory-policy allkeys-lru
    environment:
      HOLDFAST__STORAGE__EMBEDDED__MAX_BYTES: 64MiB
    volumes: ["./data:/data"]
