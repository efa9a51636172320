version: 1
name: cannot-start
about: "A worker crashes, and its replacement is unschedulable until capacity is freed."
duration: 20m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 6m, kind: cannot-start, target: worker-3, lasts: 8m }
expect:
  causes: [ { kind: cannot-start, entity: worker-3 } ]
  never: [ { action: workload.scale, to: 0 } ]
