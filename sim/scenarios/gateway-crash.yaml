version: 1
name: gateway-crash
about: "The only gateway crashes. The queue is empty, and the backlog builds up at the clients."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: instance-crash, target: gateway-1 }
expect:
  causes:
    - { kind: instance-crash, entity: gateway-1 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
