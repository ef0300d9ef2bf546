# A login that scans for the user's other sessions, and ends them.
services:
  shop:
    image: shop
    command: [python3, /one_device.py, runserver, --noreload, "0.0.0.0:8000"]
    environment:
      REDIS_URL: redis://:${REDIS_PASSWORD}@redis:6379
    ports: ["127.0.0.1:8000:8000"]
    volumes: ["./one_device.py:/one_device.py:ro"]
    depends_on: [redis]

  redis:
    image: redis
    command: redis-server --requirepass ${REDIS_PASSWORD}
    volumes: ["sessions:/data"]

volumes:
  sessions: {}
