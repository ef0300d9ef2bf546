# Moves the sessions of your service 'redis' into Holdfast while the site runs. Holdfast never mounts the volume of Redis.
# Save this file as compose.override.yaml beside your compose.yaml, or merge it into the override that you have.
#
#   1. Put the password of Redis into .env as REDIS_PASSWORD, if it has one. Give the service below the networks of Redis.
#      If Redis has another name or port, put that name or port into this file, and into the command of step 2.
#      Copy other flags or the redis.conf of Redis into the command below, above all for key events, databases and TLS.
#   2. Read what this prints. Job queues and caches must stay on a Redis of their own.
#        docker compose run --rm holdfast move check redis://redis:6379
#   3. docker compose up --detach --wait holdfast
#   4. Point your application and its depends_on at holdfast, port 6379. Then: docker compose up --detach
#   5. After this command you cannot switch back. Act on its warnings, and go on only after exit code 0.
#        docker compose exec holdfast holdfast move finish --wait 1h
#   6. Remove the service 'redis'. From this file, remove depends_on and both variables of the move.
#      Holdfast restarts for that, so stop the application meanwhile: some frameworks log a user out if the store does not answer.
#        docker compose stop && docker compose up --detach --wait --remove-orphans holdfast && docker compose up --detach
#   7. Move the rest of this file into compose.yaml.
services:
  holdfast:
    image: holdfast
    command: [redis-server, --requirepass, "${REDIS_PASSWORD:-}"]
    environment:
      HOLDFAST__MOVE__FROM: redis://redis:6379
      HOLDFAST__MOVE__PASSWORD: ${REDIS_PASSWORD:-}
      HOLDFAST__LISTING__KEY_FILE: /secrets/listing.key
    depends_on: [redis]
    volumes: ["holdfast:/data", "holdfast-secrets:/secrets"]
    restart: unless-stopped

volumes:
  holdfast: {}
  holdfast-secrets: {}
