version: 1
name: telemetry-frozen
about: "The samples of a worker keep the same values, with new timestamps."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: telemetry-frozen, target: worker-4, lasts: 25m }
expect:
  causes:
    - { kind: telemetry-frozen, entity: worker-4 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
    - { action: instance.restart }
    - { action: workload.scale, to: 1 }
