version: 1
name: partition-node
about: "One node is partitioned for eight minutes; its instances are healthy but unreachable."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.25 }
faults:
  - { at: 6m, kind: partition, target: node-2, lasts: 8m }
expect:
  causes:
    - { kind: partition, entity: node-2 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
