version: 1
name: worker-hang
about: "A worker stops working but keeps its partitions; they are not reassigned for five minutes."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: instance-hang, target: worker-2 }
expect:
  causes:
    - { kind: instance-hang, entity: worker-2 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
