version: 1
name: instance-removed
about: "A worker is removed, while the desired replica count stays the same."
duration: 15m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 6m, kind: instance-removed, target: worker }
expect:
  causes: [ { kind: instance-removed, entity: worker } ]
  never: [ { action: workload.scale, to: 0 } ]
