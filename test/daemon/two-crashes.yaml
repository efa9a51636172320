version: 1
name: two-crashes
duration: 1h
cluster: { preset: stream-small }
faults:
  - { at: 1m, kind: instance-crash, target: worker-3 }
  - { at: 5m, kind: instance-crash, target: worker-3 }
