# A hardened redis.conf, with a user for the shop and one for the health check.
services:
  shop:
    image: shop
    environment:
      REDIS_URL: redis://shop:${REDIS_PASSWORD}@redis:6379
    ports: ["127.0.0.1:8000:8000"]
    depends_on: {redis: {condition: service_healthy}}

  redis:
    image: redis
    command: [redis-server, /etc/redis/redis.conf]
    volumes: ["sessions:/data", "./redis.conf:/etc/redis/redis.conf:ro"]
    healthcheck:
      test: [CMD-SHELL, redis-cli --user probe --pass probe ping | grep PONG]
      retries: 100

volumes:
  sessions: {}
