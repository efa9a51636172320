version: 1
name: two-faults
duration: 1h
cluster: { preset: stream-small }
load: { pattern: steady, peak: 0.8 }
faults:
  - { at: 3m, kind: instance-hang, target: broker-2 }
  - { at: 6m, kind: bad-deploy, target: worker }
