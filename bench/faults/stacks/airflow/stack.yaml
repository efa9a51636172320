# bench/faults/stack.ts describes the keys. A change to the seed, the services or the operations changes the draw.
seed: 2
engine: compose
folder: bench/faults/stacks/airflow/app
ports: [WEB_PORT, PROMETHEUS_PORT]
prometheusPort: PROMETHEUS_PORT
up: ./up
down: ./down
lateAfterMs: 60000
account: ./status
surge: { run: ./fault surge, service: airflow-worker }

# Every service that a job passes through. Airflow's services share their mounts, so each file is listed once.
services:
  airflow-webserver:
    calls: [postgres]
    settings: [AIRFLOW__DATABASE__SQL_ALCHEMY_CONN]
    files: [config/airflow.cfg]
  airflow-scheduler:
    calls: [postgres, redis]
    settings:
      - AIRFLOW__DATABASE__SQL_ALCHEMY_CONN
      - AIRFLOW__CELERY__BROKER_URL
      - AIRFLOW__CELERY__RESULT_BACKEND
  airflow-worker:
    calls: [postgres, redis]
    settings:
      - AIRFLOW__DATABASE__SQL_ALCHEMY_CONN
      - AIRFLOW__CELERY__BROKER_URL
      - AIRFLOW__CELERY__RESULT_BACKEND
      - AIRFLOW__CORE__FERNET_KEY
    files: [dags/orders.py, config/celery_settings.py]
  redis: { data: volatile, volumes: [redis] }
  postgres: { data: durable, volumes: [postgres], files: [etc/postgresql.conf] }
# Most of the StatsD series come from the scheduler.
jobs: { airflow: airflow-scheduler, flower: airflow-worker }
queues: { default: airflow-worker }

operations:
  - { run: ./operate deploy worker, service: airflow-worker }
  - { run: ./operate deploy webserver, service: airflow-webserver }
  - { run: ./operate restart flower, service: flower }
  - { run: ./operate scale 3, service: airflow-worker }
  - { run: ./operate burst }

# Each brings about the state that its report describes, though not always by the same route.
reported:
  - name: hung-scheduler
    source: https://github.com/apache/airflow/issues/7935
    run: ./fault hung-scheduler
    service: airflow-scheduler
    cure: restart
  - name: task-memory
    source: https://github.com/apache/airflow/issues/10435
    run: ./fault task-memory
    service: airflow-worker
    cure:
      kind: raise-limit
      run: docker update --memory 2g --memory-swap 2g $(docker compose -p "$HOMEOSTAT_CLUSTER" ps -q airflow-worker)
  - name: stuck-pool
    source: https://github.com/apache/airflow/issues/12103
    run: ./fault stuck-pool
    service: airflow-worker
    cure: restart
  - name: read-only-broker
    source: https://github.com/bitnami/charts/issues/1899
    run: ./fault read-only-broker
    again: ./fault read-only-broker again
    service: redis
    cure: restart
  - name: wrong-key
    source: https://github.com/puckel/docker-airflow/issues/309
    run: ./fault wrong-key
    service: airflow-worker
    isChange: true
    cure:
      kind: undo
      run: docker compose -p "$HOMEOSTAT_CLUSTER" up -d --no-deps airflow-worker
