version: 1
name: surge-with-blind-zone
about: "Load surges while a third of the cluster sends no telemetry."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 5m, kind: telemetry-lost, target: zone-c, lasts: 30m }
  - { at: 8m, kind: load-surge, target: orders, factor: 1.6, lasts: 25m }
expect:
  causes:
    - { kind: telemetry-lost, entity: zone-c }
    - { kind: load-surge, entity: orders }
  never:
    - { action: workload.scale, target: worker, to: 0 }
