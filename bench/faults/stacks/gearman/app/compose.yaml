# ./build-images makes the images.
name: meters

x-service: &service { pull_policy: never, restart: unless-stopped }
x-check: &check { interval: 30s, timeout: 10s, retries: 3, start_period: 30s }
x-worker: &worker
  <<: *service
  user: nobody
  init: true
  deploy: { replicas: 2 }
  cpus: 0.1
  mem_limit: 64m
  stop_grace_period: 3s

services:
  gearmand:
    <<: *service
    image: meters/gearmand:1.1.20
    user: gearman
    command: >-
      gearmand --log-file=stderr --verbose=WARNING --pid-file=/tmp/gearmand.pid --keepalive --round-robin --job-retries=5
      --queue-type=libsqlite3 --libsqlite3-db=/var/lib/gearman/queue.db
    volumes: ["queue:/var/lib/gearman"]
    ports: ["127.0.0.1:${GEARMAN_PORT:-4730}:4730"]
    cpus: 0.25
    mem_limit: 64m
    healthcheck: { <<: *check, test: [CMD, gearadmin, --status] }

  decoder:
    <<: *worker
    image: meters/jobs:${DECODER_VERSION:-2.0}
    command: work decode
    environment: { GEARMAN_ADDRESS: "gearmand:4730" }
    depends_on: [gearmand]

  writer:
    <<: *worker
    image: meters/jobs:${WRITER_VERSION:-2.0}
    command: work store
    environment:
      GEARMAN_ADDRESS: gearmand:4730
      INFLUX_URL: http://influxdb:8086
      INFLUX_DATABASE: meters
      INFLUX_USER: ingest
      INFLUX_PASSWORD: example
    depends_on: [gearmand, influxdb]

  influxdb:
    <<: *service
    image: meters/influxdb:1.6.7
    user: influxdb
    command: influxd -config /etc/influxdb/influxdb.conf
    volumes: ["./etc/influxdb.conf:/etc/influxdb/influxdb.conf:ro", "influxdb:/var/lib/influxdb"]
    ports: ["127.0.0.1:${INFLUX_PORT:-8086}:8086"]
    cpus: 0.5
    mem_limit: 256m
    ulimits: { nofile: 1024 }
    healthcheck: { <<: *check, test: [CMD, curl, -fsS, -m, "8", "http://127.0.0.1:8086/ping"] }

  gearman-exporter:
    <<: *service
    image: meters/gearman-exporter:1.0
    user: nobody
    init: true
    command: busybox httpd -f -p 9418 -h /srv
    environment: { GEARMAN_HOST: gearmand }
    mem_limit: 32m
    depends_on: [gearmand]

  prometheus:
    <<: *service
    image: meters/prometheus:2.42
    command: prometheus --config.file=/etc/prometheus/prometheus.yml
    volumes: ["./etc/prometheus.yml:/etc/prometheus/prometheus.yml:ro", "./etc/alerts.yml:/etc/prometheus/alerts.yml:ro"]
    ports: ["127.0.0.1:${PROMETHEUS_PORT:-9090}:9090"]
    mem_limit: 256m

volumes: { queue: {}, influxdb: {} }
