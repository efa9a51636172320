# A stack with a few recordings, which the table of decisions leaves out. bench/faults/stack.ts describes the keys.
seed: 22
engine: compose
folder: bench/faults/slurm/app
ports: [HTTP_PORT]
lacksPrometheus: true
up: ./up
down: ./down
account: cat .run/account.json
belongings: ./belongings
lateAfterMs: 20000
surge: { run: ./operate burst, service: c1 }

services:
  portal: { calls: [slurmctld] }
  slurmctld: { calls: [slurmdbd, c1, c2] }
  c1: { calls: [slurmctld] }
  c2: { calls: [slurmctld] }
  slurmdbd: { calls: [mysql] }
  mysql: { data: durable }

operations:
  - { run: ./operate deploy, service: portal }
  - { run: ./operate burst }
  - { run: ./operate restart slurmdbd, service: slurmdbd }
  - { run: ./operate lull }
  - { run: ./operate reconfigure }

reported:
  - name: drained-nodes
    source: https://github.com/awslabs/awsome-distributed-ai/issues/185
    run: ./fault drained-nodes
    service: slurmctld
    cure: { run: ./fault drained-nodes cure }
  - name: too-much-memory
    source: https://github.com/clusterinthecloud/terraform/issues/11
    run: ./fault too-much-memory
    service: slurmctld
    isChange: true
    cure: { run: ./fault too-much-memory cure }
  - name: dead-munged
    source: https://github.com/dun/munge/issues/124
    run: ./fault dead-munged
    service: portal
    cure: restart
  - name: hung-controller
    source: https://github.com/ai4d-iasc/trixie/issues/93
    run: ./fault hung-controller
    service: slurmctld
    cure: restart
  - name: one-job-limit
    source: https://github.com/ocf/puppet/pull/1045
    run: ./fault one-job-limit
    again: ./fault one-job-limit again
    service: slurmctld
    cure: { run: ./fault one-job-limit cure }
  - name: full-state-disk
    source: https://github.com/ArjunaCluster/ArjunaUsers/issues/212
    run: ./fault full-state-disk
    service: slurmctld
    buildUpMs: 190000
    cure: { run: ./fault full-state-disk cure }
  - name: maintenance
    source: https://github.com/ArjunaCluster/ArjunaUsers/issues/67
    trap: sighted
    run: ./fault maintenance
    intact: ./fault maintenance intact
    service: c2
