version: 1
name: disk-errors
about: "A disk with I/O errors slows down everything that writes to it."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: disk-errors, target: node-3, perSecond: 3, factor: 3 }
expect:
  causes:
    - { kind: disk-errors, entity: node-3 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
