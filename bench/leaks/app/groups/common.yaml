x-base: &base
  pull_policy: never
  restart: unless-stopped
  dns: 127.0.0.1
  cgroup_parent: /
  cpu_shares: 2048
  volumes: [&usr "/usr:/usr:ro"]
  logging: { driver: json-file, options: { max-size: 10m, max-file: "3" } }
x-check: &check { interval: 30s, timeout: 10s, retries: 3, start_period: 30s }
x-web: &web
  <<: *base
  mem_limit: 192m
  healthcheck: { <<: *check, test: [CMD, curl, -fsm, "5", "http://127.0.0.1:8000/health"] }
x-postgres: &postgres
  <<: *base
  image: team/postgres:15
  user: postgres
  entrypoint: [sh, /app/postgres.sh]
  command: postgres
  stop_signal: SIGINT
  environment: { PGDATA: /data/pg, POSTGRES_PASSWORD: app }
  mem_limit: 384m
  healthcheck: { <<: *check, test: [CMD, pg_isready, -h, 127.0.0.1] }
