# A shell reads the password from a variable.
services:
  shop:
    image: shop
    environment:
      REDIS_URL: redis://:${REDIS_PASSWORD}@redis:6379
    ports: ["127.0.0.1:8000:8000"]
    depends_on: [redis]

  redis:
    image: redis
    command:
      - sh
      - -c
      - redis-server --appendonly yes --requirepass "$$REDIS_PASSWORD"
    env_file: .env
    volumes: ["sessions:/data"]

volumes:
  sessions: {}
