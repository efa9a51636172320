version: 1
name: crash-during-surge
about: "A worker crashes during a load surge; one symptom, two causes."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady }
faults:
  - { at: 6m, kind: load-surge, target: orders, factor: 1.3, lasts: 30m }
  - { at: 9m, kind: instance-crash, target: worker-1 }
expect:
  causes:
    - { kind: load-surge, entity: orders }
    - { kind: instance-crash, entity: worker-1 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
