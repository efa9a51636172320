version: 1
name: hung-brokers
duration: 1h
cluster: { preset: stream-small }
faults:
  - { at: 20s, kind: instance-hang, target: broker-1 }
  - { at: 20s, kind: instance-hang, target: broker-2 }
