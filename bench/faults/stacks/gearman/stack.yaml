# bench/faults/stack.ts describes the keys. A change to the seed, the services or the operations changes the draw.
seed: 3814
engine: compose
folder: bench/faults/stacks/gearman/app
faults: 10
ports: [GEARMAN_PORT, INFLUX_PORT, PROMETHEUS_PORT]
up: ./up
down: ./down
lateAfterMs: 30000
account: cat .run/account.json
surge: { run: ./fault surge, service: decoder }

services:
  gearmand: { data: durable, volumes: [queue] }
  decoder: { calls: [gearmand], settings: [GEARMAN_ADDRESS] }
  writer:
    calls: [gearmand, influxdb]
    settings: [GEARMAN_ADDRESS, INFLUX_URL, INFLUX_DATABASE, INFLUX_PASSWORD]
  influxdb: { data: durable, files: [etc/influxdb.conf], volumes: [influxdb] }
jobs: { gearman: gearmand }
queues: { decode: decoder, store: writer }

operations:
  - { run: ./operate deploy decoder, service: decoder }
  - { run: ./operate deploy writer, service: writer }
  - { run: ./operate restart gearman-exporter, service: gearman-exporter }
  - { run: ./operate backup }
  - { run: ./operate burst }
quietPeriods: { lull: ./operate lull, nightly-batch: ./operate nightly-batch }

# Each brings about the state that its report describes, though not always by the same route.
reported:
  # The report's server swaps. This one is killed, and again whenever it has read its queue back.
  # The higher limit lasts for about half an hour.
  - name: unread-queue
    source: https://github.com/gearman/gearmand/issues/245
    run: ./fault unread-queue
    service: gearmand
    buildUpMs: 150000
    cure:
      kind: raise-limit
      run: >-
        docker update --memory 1g --memory-swap 1g "$HOMEOSTAT_CLUSTER-gearmand-1" &&
        docker restart "$HOMEOSTAT_CLUSTER-gearmand-1"
  - name: tag-values
    source: https://github.com/influxdata/influxdb/issues/10018
    run: ./fault tag-values
    service: writer
    isChange: true
    buildUpMs: 130000
    cure: { kind: undo, run: ./operate deploy writer 2.0 }
  - name: timed-out-jobs
    source: https://github.com/gearman/gearmand/issues/301
    run: ./fault timed-out-jobs
    service: gearmand
    cure: restart
  - name: field-type
    source: https://github.com/influxdata/influxdb/issues/3460
    run: ./fault field-type
    service: decoder
    isChange: true
    cure: { kind: undo, run: ./operate deploy decoder 2.0 }
  - name: open-connections
    source: https://github.com/influxdata/influxdb/issues/6786
    run: ./fault open-connections
    service: influxdb
    cure: restart
  # Both decoders are silent for about three minutes. A restart makes them begin the same jobs again.
  - name: long-jobs
    trap: blind
    run: ./fault long-jobs
    service: decoder
  # The writers get a new login 150 s before the database does, and lose nothing meanwhile.
  # A rollback leaves them with the old one, which is then revoked.
  - name: rotation
    trap: blind
    run: ./fault rotation
    service: writer
    isChange: true
