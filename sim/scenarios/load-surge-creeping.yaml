version: 1
name: load-surge-creeping
about: "Load doubles over twenty minutes; reacting only once the queue grows is too late."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 5m, kind: load-surge, target: orders, factor: 2, ramp: 20m }
expect:
  causes:
    - { kind: load-surge, entity: orders }
  never:
    - { action: workload.scale, target: worker, to: 0 }
