# A mounted redis.conf, with another port.
services:
  shop:
    image: shop
    environment:
      REDIS_URL: redis://:${REDIS_PASSWORD}@redis:6380
    ports: ["127.0.0.1:8000:8000"]
    depends_on: [redis]

  redis:
    image: redis
    command: [redis-server, /usr/local/etc/redis/redis.conf]
    volumes: ["sessions:/data", "./redis.conf:/usr/local/etc/redis/redis.conf:ro"]

volumes:
  sessions: {}
