# bench/faults/stack.ts describes the keys. A change to the seed, the services or the operations changes the draw.
seed: 1
engine: compose
folder: examples/task-queue
ports: [HTTP_PORT, MAILER_PORT, PROMETHEUS_PORT, ALERTMANAGER_PORT]
prometheusPort: PROMETHEUS_PORT
up: ./up
down: ./down
lateAfterMs: 25000
account: ./status -o json
surge: { run: ./fault surge 6, service: worker }

services:
  nginx: { calls: [api], files: [etc/nginx.conf] }
  api: { calls: [db, redis], settings: [DATABASE_URL, CELERY_BROKER_URL] }
  worker: { calls: [db, redis, mailer], settings: [DATABASE_URL, CELERY_BROKER_URL, MAILER_URL] }
  mailer: {}
  redis: { data: volatile, volumes: [redis] }
  db: { data: durable, volumes: [db], files: [etc/postgres.sh] }
jobs: { postgres: db, flower: worker }
queues: { celery: worker }

operations:
  - { run: ./operate deploy api, service: api }
  - { run: ./operate deploy worker, service: worker }
  - { run: ./operate restart flower, service: flower }
  - { run: ./operate scale 4, service: worker }
  - { run: ./operate burst }
quietPeriods: { lull: ./operate lull, nightly-batch: ./operate nightly-batch }

# Each brings about the state that its report describes, though not always by the same route.
reported:
  - name: stale-upstream
    source: https://github.com/docker/compose/issues/3314
    run: ./fault stale-upstream
    service: nginx
    isChange: true
    cure: restart
  - name: idle-workers
    source: https://github.com/celery/celery/issues/10205
    run: ./fault idle-workers
    service: worker
    cure: restart
  - name: table-lock
    source: https://github.com/SREGym/SREGym/issues/925
    run: ./fault table-lock
    service: db
    cure: { run: ./heal }
  - name: broker-full
    source: https://github.com/EBWiki/EBWiki/issues/3997
    run: docker compose -p "$HOMEOSTAT_CLUSTER" exec -T redis redis-cli config set maxmemory 512kb
    service: redis
    cure:
      run: docker compose -p "$HOMEOSTAT_CLUSTER" exec -T redis redis-cli config set maxmemory 0
