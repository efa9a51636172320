version: 1
name: slow-node-hides-leak
about: "A slow node distracts from a worker elsewhere that leaks until it is OOM-killed."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 5m, kind: slow-node, target: node-5, factor: 3 }
  - { at: 7m, kind: memory-leak, target: worker-4, rate: 18MiB/min }
expect:
  causes:
    - { kind: slow-node, entity: node-5 }
    - { kind: memory-leak, entity: worker-4 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
