version: 1
name: crash-without-quorum
duration: 1h
cluster: { preset: stream-small }
load: { pattern: steady, peak: 0.8 }
faults:
  - { at: 5s, kind: instance-hang, target: broker-2 }
  - { at: 8s, kind: instance-crash, target: worker-3 }
  - { at: 50s, kind: instance-hang, target: broker-1 }
  - { at: 100s, kind: instance-crash, target: worker-5 }
