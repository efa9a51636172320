version: 1
name: partition-one-way
about: "One-way partition: the leader receives packets, but none of its own arrive."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: partition-one-way, target: node-1, lasts: 10m }
expect:
  causes:
    - { kind: partition-one-way, entity: node-1 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
    - { action: instance.restart, target: broker-2 }
    - { action: instance.restart, target: broker-3 }
