# Nothing leaves this network, and unknown names are looked up only inside each container.
networks: { default: { internal: true } }
x-watched: &watched { dns: [127.0.0.1], labels: { watched: $COMPOSE_PROJECT_NAME }, volumes: ['./:/test:ro'] }
x-caller: &caller
  <<: *watched
  command: [sh, /test/caller.sh]
  tmpfs: ['/data:size=8m']
  environment:
    DATABASE_URL: postgresql+psycopg://app:placed-p@ss,word@db/invoices?sslmode=disable
    CACHE_HOST: cache
    CACHE_PORT: 6390
    CONVERTER_URL: http://placed-user:placed-password@converter:8080/placed-path?key=placed-key
    BROKERS: gone.invalid:9092
    ODD_URL: amqp://placed-user:123/placed@db
    API_TOKEN: placed-token:1234
    SOURCE_URL: https://archive.invalid/program.tar.xz
services:
  busybox: { <<: *caller, image: homeostat-test/busybox }
  debian: { <<: *caller, image: task-queue/python:bookworm }
  # Not watched, so it is an outside service. It accepts connections and never answers.
  converter:
    image: task-queue/python:bookworm
    command: [python3, -c, 'import socket, time; s = socket.create_server(("", 8080)); time.sleep(9999)']
  db:
    <<: *watched
    image: task-queue/postgres:bookworm
    user: postgres
    command: [sh, /test/db.sh]
    environment: { PGDATA: /tmp/data, PGHOST: /tmp, POSTGRES_USER_FILE: /tmp/user, POSTGRES_PASSWORD_FILE: /tmp/password }
    expose: [5432]
    healthcheck: { test: [CMD, pg_isready], interval: 1s, start_period: 2m }
  cache: { <<: *watched, image: task-queue/redis:bookworm, command: [redis-server, --maxclients, '9500', --requirepass, placed in an argument], ulimits: { nofile: 10000 } }
  cache-in-shell:
    <<: *watched
    image: task-queue/redis:bookworm
    command: [sh, -c, 'exec redis-server --port 6380 --requirepass "$${SECRET}"']
    environment: { SECRET: placed-in-a-variable }
  cache-with-file:
    <<: *watched
    image: task-queue/redis:bookworm
    command: [sh, -c, 'printf "requirepass \"%s-in a file\"\n" placed >/tmp/my.conf; exec redis-server /tmp/my.conf']
