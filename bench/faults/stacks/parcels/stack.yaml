# bench/faults/stack.ts describes the keys. A change to the seed, the services or the operations changes the draw.
seed: 3
engine: kubernetes
folder: examples/parcels
ports: [LOAD_PORT]
up: ./up
down: ./down
lateAfterMs: 20000
account: ./status
surge: { run: ./operate rate 12, service: worker }

services:
  api: { calls: [mariadb, rabbitmq], settings: [AMQP_URL, MYSQL_DSN] }
  worker: { calls: [mariadb, rabbitmq], settings: [AMQP_URL, MYSQL_DSN] }
  rabbitmq: { data: durable, files: [rabbitmq/rabbitmq.conf, rabbitmq/enabled_plugins] }
  mariadb: { data: durable }
queues: { labels: worker }

operations:
  - { run: ./operate deploy api, service: api }
  - { run: ./operate deploy worker, service: worker }
  - { run: ./operate restart api, service: api }
  - { run: ./operate scale 3, service: worker }
  - { run: ./operate burst }

# From examples/parcels/faults.yaml.
reported:
  - name: consumers-cancelled
    source: https://github.com/makasim/amqpextra/pull/6
    run: ./fault consumers-cancelled
    service: worker
    cure: restart
  - name: connection-leak
    source: https://github.com/cloudlink-omega/cloudlink-omega/issues/5
    run: ./fault connection-leak
    service: api
    cure: restart
  - name: memory-alarm
    source: https://github.com/StackStorm/stackstorm-k8s/pull/125
    run: ./fault memory-alarm
    again: ./fault memory-alarm 25MB
    service: rabbitmq
    cure: { run: ./heal memory-alarm }
  - name: queue-arguments
    source: https://github.com/EasyNetQ/EasyNetQ/issues/441
    run: ./fault queue-arguments
    service: worker
    isChange: true
    cure: { run: ./heal queue-arguments, kind: undo }
