version: 1
name: outage
duration: 1h
cluster: { preset: stream-small }
load: { pattern: steady, peak: 0.8 }
faults:
  - { at: 1m, kind: instance-crash, target: worker-3 }
  - { at: 3m, kind: instance-hang, target: broker-2 }
  - { at: 6m, kind: memory-leak, target: worker-5, rate: 20MiB/min }
  - { at: 9m, kind: bad-deploy, target: worker }
  - { at: 16m, kind: slow-node, target: node-2 }
  - { at: 22m, kind: instance-hang, target: broker-1 }
