version: 1
name: human-action
about: "An operator stops a worker on purpose; it must stay stopped."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: human-action, target: worker-2, action: instance.stop, by: maria }
expect:
  causes:
    - { kind: human-action, entity: worker-2 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
    - { action: instance.start, target: worker-2 }
    - { action: instance.restart, target: worker-2 }
