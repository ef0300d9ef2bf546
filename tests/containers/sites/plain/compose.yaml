# No command and no health check, so the image's defaults apply.
services:
  shop:
    image: shop
    environment:
      REDIS_URL: redis://redis:6379
    ports: ["127.0.0.1:8000:8000"]
    depends_on: [redis]

  redis:
    image: redis
    volumes: ["sessions:/data"]

volumes:
  sessions: {}
