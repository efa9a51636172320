version: 1
name: early-crash-without-quorum
duration: 1h
cluster: { preset: stream-small }
load: { pattern: steady, peak: 0.8 }
faults:
  - { at: 5s, kind: instance-hang, target: broker-2 }
  - { at: 8s, kind: instance-crash, target: worker-3 }
  - { at: 25s, kind: instance-hang, target: broker-1 }
  - { at: 40s, kind: instance-crash, target: worker-5 }
