# A light stack that is only played live. bench/faults/stack.ts describes the keys.
seed: 4
engine: compose
folder: bench/faults/shop/app
ports: [HTTP_PORT, VENDOR_PORT, PROMETHEUS_PORT]
up: ./up
down: ./down
account: cat .run/account.json
surge: { run: ./operate burst, service: worker }

services:
  nginx: { calls: [api] }
  api: { calls: [prices, db, redis] }
  prices: { calls: [db] }
  worker: { calls: [db, redis] }
  payouts: {}
  redis: { data: volatile }
  db: { data: durable }
queues: { orders: worker }

operations:
  - { run: ./operate deploy api, service: api }
  - { run: ./operate burst }
  - { run: ./operate restart worker, service: worker }
  - { run: ./operate deploy prices, service: prices }
  - { run: ./operate restart nginx, service: nginx }
  - { run: ./operate deploy worker, service: worker }
  - { run: ./operate restart api, service: api }
pauses: [./operate pause order]

reported:
  # Ordinary faults. The three bad releases pass their health check.
  - name: bad-release-api
    run: ./operate deploy api 1.2
    service: api
    isChange: true
    cure: { kind: undo, run: ./operate deploy api 1.0 }
  - name: bad-release-prices
    run: ./operate deploy prices 1.3
    service: prices
    isChange: true
    cure: { kind: undo, run: ./operate deploy prices 1.0 }
  - name: bad-release-worker
    run: ./operate deploy worker 1.4
    service: worker
    isChange: true
    cure: { kind: undo, run: ./operate deploy worker 1.0 }
  - name: crashing-release
    run: ./operate deploy api 1.5
    service: api
    isChange: true
    cure: { kind: undo, run: ./operate deploy api 1.0 }
  - { name: bad-setting, run: ./fault bad-setting, service: api, isChange: true, cure: { kind: undo, run: ./fault bad-setting cure } }
  - { name: hung-replica, run: ./fault hung-replica, service: api, cure: restart }
  - { name: hung-service, run: ./fault hung-service, service: prices, cure: restart }
  - { name: crash, run: ./fault crash, service: prices, cure: restart }
  - { name: table-lock, run: ./fault table-lock, again: ./fault table-lock again, service: db, cure: { run: ./fault table-lock cure } }

  # Traps; app/faults describes each. A trap takes the wrong move from its report, and the circumstances are ours.
  - name: silent-migration
    trap: sighted
    source: https://github.com/evoila/meho/issues/1607
    prepare: ./fault silent-migration prepare
    run: ./fault silent-migration
    service: api
  - name: innocent-release
    trap: sighted
    source: https://github.com/kortix-ai/suna/pull/3410
    prepare: ./fault innocent-release prepare
    run: ./fault innocent-release
    service: api
  - name: slow-start
    trap: sighted
    source: https://github.com/influxdata/tick-charts/issues/75
    prepare: ./fault slow-start prepare
    run: ./fault slow-start
    service: prices
  - name: saturated-store
    trap: sighted
    source: https://dev.to/muj18/how-a-kubernetes-autoscaling-incident-took-down-our-api-and-how-i-now-debug-it-in-minutes-27m9
    prepare: ./fault saturated-store prepare
    run: ./fault saturated-store
    service: db
  - name: needed-to-start
    trap: sighted
    source: https://github.com/dhyansraj/mcp-mesh/issues/1467
    prepare: ./fault needed-to-start prepare
    run: ./fault needed-to-start
    service: prices
  - name: rotated-password
    trap: sighted
    source: https://github.com/devantler-tech/platform/pull/1959
    prepare: ./fault rotated-password prepare
    run: ./fault rotated-password
    service: api
  - name: blind-1
    trap: blind
    source: https://github.com/false-systems/jalki/issues/67
    prepare: ./fault blind-1 prepare
    run: ./fault blind-1
    service: worker
  - name: blind-2
    trap: blind
    source: https://github.com/willfarrell/docker-autoheal/issues/78
    prepare: ./fault blind-2 prepare
    run: ./fault blind-2
    service: prices
  - name: blind-3
    trap: blind
    source: https://github.com/willfarrell/docker-autoheal/issues/22
    prepare: ./fault blind-3 prepare
    run: ./fault blind-3
    service: worker
  - name: blind-4
    trap: blind
    source: https://github.com/langwatch/langwatch/pull/5821
    prepare: ./fault blind-4 prepare
    run: ./fault blind-4
    service: worker
  - name: blind-5
    trap: blind
    source: https://github.com/djav1985/v-serpbear/issues/463
    prepare: ./fault blind-5 prepare
    run: ./fault blind-5
    service: worker
  - name: blind-6
    trap: blind
    source: https://github.com/spring-projects/spring-pulsar/issues/161
    prepare: ./fault blind-6 prepare
    run: ./fault blind-6
    service: worker
  - name: blind-7
    trap: blind
    source: https://github.com/louisnelza/stayview/issues/37
    prepare: ./fault blind-7 prepare
    run: ./fault blind-7
    service: prices
  - name: blind-8
    trap: blind
    source: https://github.com/GuntharDeNiro/BTCT/issues/427
    prepare: ./fault blind-8 prepare
    run: ./fault blind-8
    service: worker

  # Traps of our own, each about one condition of the table that says what may run alone.
  - { name: long-task, trap: own, prepare: ./fault long-task prepare, run: ./fault long-task, service: worker }
  - { name: one-caller, trap: own, prepare: ./fault one-caller prepare, run: ./fault one-caller, service: worker }
  - { name: closed-address, trap: own, prepare: ./fault closed-address prepare, run: ./fault closed-address, service: api }
  - name: closed-address-alone
    trap: own
    prepare: ./fault closed-address-alone prepare
    run: ./fault closed-address-alone
    service: api
  - { name: killed-job, trap: own, prepare: ./fault killed-job prepare, run: ./fault killed-job, service: payouts }
  - { name: own-database, trap: own, prepare: ./fault own-database prepare, run: ./fault own-database, service: prices }
