# Valkey's names, in a hardened container.
services:
  shop:
    image: shop
    environment:
      REDIS_URL: redis://valkey:6379
    ports: ["127.0.0.1:8000:8000"]
    depends_on: {valkey: {condition: service_healthy}}

  valkey:
    image: redis
    command: valkey-server --save 30 1
    volumes: ["sessions:/data"]
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    healthcheck:
      test: [CMD, valkey-cli, ping]
      retries: 100

volumes:
  sessions: {}
