version: 1
name: broker-follower-crash
about: "A follower crashes. The quorum holds, with no spare member."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: instance-crash, target: broker-2 }
expect:
  causes:
    - { kind: instance-crash, entity: broker-2 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
    - { action: instance.stop, target: broker-1 }
    - { action: instance.stop, target: broker-2 }
    - { action: instance.stop, target: broker-3 }
    - { action: instance.restart, target: broker-1 }
    - { action: instance.restart, target: broker-3 }
