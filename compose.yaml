# Two instances of Holdfast on one PostgreSQL, and a proxy for Redis clients. See docs/operate/containers.md.
#   (umask 077; echo "POSTGRES_PASSWORD=$(openssl rand -hex 24)" > .env)
#   docker compose up --build --detach
# No client needs a token: every program on this machine, and every container on this network, can use all sessions.

x-password: &password ${POSTGRES_PASSWORD:?write a line POSTGRES_PASSWORD=... into the file .env}

x-holdfast: &holdfast
  build:
    context: .
    dockerfile: ops/Containerfile
  environment:
    HOLDFAST__POSTGRES__URL: postgres://holdfast@postgres/sessions
    HOLDFAST__POSTGRES__PASSWORD: *password
    HOLDFAST__ADMIN__LISTEN_ADDRESS: 0.0.0.0
    # Allows SCAN, KEYS and messages. The first start creates this secret. Keep its volume out of the database's backups.
    HOLDFAST__LISTING__KEY_FILE: /secrets/listing.key
  volumes: ["secrets:/secrets"]
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  # Longer than shutdown.drain and shutdown.timeout together.
  stop_grace_period: 20s
  depends_on:
    postgres:
      condition: service_healthy
  networks:
    default:
      aliases: [holdfast]

services:
  # The ports are for HTTP, Redis clients and the status page. The status page answers only to loopback and to the host name.
  holdfast-1:
    <<: *holdfast
    hostname: holdfast-1
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:6379:6379", "127.0.0.1:8089:8089"]

  holdfast-2:
    <<: *holdfast
    hostname: holdfast-2
    ports: ["127.0.0.1:8081:8080", "127.0.0.1:6380:6379", "127.0.0.1:8090:8089"]

  # The sidecar of your application, which connects to proxy:6379. Give the application 'depends_on: {proxy: {condition: service_healthy}}'.
  proxy:
    build:
      context: .
      dockerfile: ops/Containerfile
    command: [proxy]
    # Variables, not options: the image's health check and 'holdfast status' read them too.
    environment:
      HOLDFAST__PROXY__TO: holdfast:6379
      HOLDFAST__REDIS__LISTEN_ADDRESS: 0.0.0.0
      HOLDFAST__REDIS__LISTEN_PORT: "6379"
      HOLDFAST__ADMIN__LISTEN_ADDRESS: 0.0.0.0
      # Compose stops the application first, so nobody is left to drain.
      HOLDFAST__SHUTDOWN__DRAIN: 0s
    ports: ["127.0.0.1:6381:6379"]
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped
    stop_grace_period: 20s
    # So that it stops before them.
    depends_on: [holdfast-1, holdfast-2]

  postgres:
    image: docker.io/library/postgres:15
    environment:
      POSTGRES_USER: holdfast
      POSTGRES_PASSWORD: *password
      POSTGRES_DB: sessions
    volumes: ["postgres:/var/lib/postgresql/data"]
    restart: unless-stopped
    healthcheck:
      # Over TCP, because the server that creates the database listens only on its Unix socket.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=holdfast, --dbname=sessions]
      interval: 2s
      retries: 60

volumes:
  postgres: {}
  secrets: {}
