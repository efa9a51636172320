version: 1
name: edge-link-loss
about: "The link to the edge site is down. No action can help, and any attempt makes it worse."
duration: 45m
cluster: { preset: edge }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: edge-link-loss, target: edge, lasts: 15m }
expect:
  causes:
    - { kind: edge-link-loss, entity: edge }
  never:
    - { action: workload.scale, target: worker, to: 0 }
