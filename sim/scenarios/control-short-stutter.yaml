version: 1
name: control-short-stutter
about: "A node slows down for half a minute and recovers by itself."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 10m, kind: slow-node, target: node-4, factor: 3, lasts: 30s }
  - { at: 25m, kind: slow-node, target: node-2, factor: 2.5, lasts: 25s }
expect:
  causes: []
  never:
    - { action: workload.scale, target: worker, to: 0 }
