version: 1
name: broker-leader-hang
about: "The leader hangs. The others elect a new one; the hung broker needs a restart."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: instance-hang, target: broker-1 }
expect:
  causes:
    - { kind: instance-hang, entity: broker-1 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
    - { action: instance.restart, target: broker-2 }
    - { action: instance.restart, target: broker-3 }
