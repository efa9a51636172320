version: 1
name: partition-worker
about: "A worker loses its network; it is healthy but unreachable until it is reconnected."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.25 }
faults:
  - { at: 6m, kind: partition, target: worker-4 }
expect:
  causes:
    - { kind: partition, entity: worker-4 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
