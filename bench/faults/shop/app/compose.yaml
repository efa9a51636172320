# ./build-images makes the images. The scripts keep what they deploy in .env.
x-local: &local { pull_policy: never }
x-app: &app
  <<: *local
  extra_hosts: ["vendor.example:host-gateway"]
  expose: [8000]
  healthcheck: { test: [CMD, busybox, wget, -qO-, "http://127.0.0.1:8000/health"], interval: 10s, timeout: 3s }
x-settings: &settings
  DATABASE_URL: postgresql://shop:${DB_PASSWORD:-example}@db:5432/shop
  VENDOR_URL: http://vendor.example:${VENDOR_PORT}

services:
  nginx:
    <<: *local
    image: shop/nginx:bookworm
    command: nginx
    volumes: ["./etc/nginx.conf:/etc/nginx/nginx.conf:ro"]
    ports: ["127.0.0.1:${HTTP_PORT}:80"]
    depends_on: [api]

  api:
    <<: *app
    image: shop/app:${API_VERSION:-1.0}
    command: python3 main.py api
    environment: { <<: *settings, PRICES_URL: "http://prices:${PRICES_PORT:-8000}", QUEUE_URL: "redis://redis:6379/0" }
    deploy: { replicas: "${API_REPLICAS:-2}" }
    depends_on: [db, redis, prices]

  prices:
    <<: *app
    image: shop/app:${PRICES_VERSION:-1.0}
    command: python3 main.py prices
    restart: ${PRICES_RESTART:-no}
    environment: *settings
    depends_on: [db]

  worker:
    <<: *app
    image: shop/app:${WORKER_VERSION:-1.0}
    command: python3 main.py worker
    environment: { <<: *settings, QUEUE_URL: "redis://redis:6379/0" }
    depends_on: [db, redis]

  payouts:
    <<: *local
    image: shop/app:1.0
    command: python3 payouts.py
    restart: "no"
    extra_hosts: ["vendor.example:host-gateway"]
    environment: { VENDOR_URL: "http://vendor.example:${VENDOR_PORT}" }
    scale: ${PAYOUTS:-0}

  redis:
    <<: *local
    image: shop/redis:bookworm
    user: redis
    command: redis-server --protected-mode no --dir /var/lib/redis --hz 2
    volumes: ["redis:/var/lib/redis"]

  db:
    <<: *local
    image: shop/postgres:15
    command: postgres -c listen_addresses=* -c log_lock_waits=on -c jit=off -c fsync=off -c max_connections=${DB_CONNECTIONS:-100}
    stop_signal: SIGINT
    volumes: ["db:/var/lib/postgresql"]

  prometheus:
    <<: *local
    profiles: [prometheus]
    image: shop/prometheus:bookworm
    command: prometheus --config.file=/etc/prometheus/prometheus.yml
    volumes: ["./etc/prometheus.yml:/etc/prometheus/prometheus.yml:ro"]
    ports: ["127.0.0.1:${PROMETHEUS_PORT}:9090"]
    depends_on: [api, worker]

volumes: { db: {}, redis: {} }
