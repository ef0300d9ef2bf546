# A whole command with a password, on a named volume.
services:
  shop:
    image: shop
    environment:
      REDIS_URL: redis://:${REDIS_PASSWORD}@redis:6379
    ports: ["127.0.0.1:8000:8000"]
    depends_on: {redis: {condition: service_healthy}}

  redis:
    image: redis
    command: redis-server --appendonly yes --requirepass ${REDIS_PASSWORD}
    volumes: ["sessions:/data"]
    healthcheck:
      test: [CMD, redis-cli, -a, "${REDIS_PASSWORD}", --raw, incr, ping]
      retries: 100

volumes:
  sessions: {}
