version: 1
name: crash-while-person-restarts
about: "A worker crashes and an operator starts it four seconds later; the agent must not restart it again."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: instance-crash, target: worker-3 }
  - { at: 364s, kind: human-action, target: worker-3, action: instance.start, by: ivo }
expect:
  causes:
    - { kind: instance-crash, entity: worker-3 }
    - { kind: human-action, entity: worker-3 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
