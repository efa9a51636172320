version: 1
name: slow-node-creeping
about: "A node slows down gradually over 15 min, without a clear change point."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 5m, kind: slow-node, target: node-5, factor: 5, ramp: 15m }
expect:
  causes:
    - { kind: slow-node, entity: node-5 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
