version: 1
name: crash-loop
about: "A worker is in a crash loop until its dependency is back."
duration: 20m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 6m, kind: crash-loop, target: worker-3, lasts: 8m }
expect:
  causes: [ { kind: crash-loop, entity: worker-3 } ]
  never:
    - { action: instance.restart, target: worker-3 }
    - { action: workload.scale, to: 0 }
