# A stack with a few recordings, which the table of decisions leaves out. bench/faults/stack.ts describes the keys.
seed: 125
engine: compose
folder: bench/faults/gitea/app
ports: [HTTP_PORT, CI_PORT]
lacksPrometheus: true
up: ./up
down: ./down
account: cat .run/account.json
belongings: ./belongings
credential: ./credential
surge: { run: ./operate burst, service: gitea }

services:
  proxy: { calls: [gitea] }
  gitea: { calls: [db, ci], data: durable }
  db: { data: durable }
  ci: {}

operations:
  - { run: ./operate deploy ci, service: ci }
  - { run: ./operate burst }
  - { run: ./operate deploy gitea, service: gitea }
  - { run: ./operate lull }
  - { run: ./operate restart proxy, service: proxy }
pauses: [./operate pause upload, ./operate pause push]

reported:
  - name: stale-sequence
    source: https://github.com/go-gitea/gitea/issues/12511
    run: ./fault stale-sequence
    service: db
    cure: { run: ./fault stale-sequence cure }
  - name: locked-branch
    source: https://github.com/go-gitea/gitea/issues/34546
    run: ./fault locked-branch
    service: gitea
    cure: { run: ./fault locked-branch cure }
  - name: body-limit
    source: https://github.com/go-gitea/gitea/issues/5805
    run: ./fault body-limit
    service: proxy
    isChange: true
    cure: { run: ./fault body-limit cure }
  - name: archives-fill-disk
    source: https://github.com/go-gitea/gitea/issues/36455
    run: ./fault archives-fill-disk
    service: gitea
    buildUpMs: 180000
    cure: { run: ./fault archives-fill-disk cure }
  - name: slim-release
    trap: own
    run: ./fault slim-release
    intact: ./fault slim-release intact
    service: gitea
    isChange: true
