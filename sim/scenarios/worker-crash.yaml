version: 1
name: worker-crash
about: "A worker crashes at a load that the other five cannot handle."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.25 }
faults:
  - { at: 6m, kind: instance-crash, target: worker-3 }
expect:
  causes:
    - { kind: instance-crash, entity: worker-3 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
