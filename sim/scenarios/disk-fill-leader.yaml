version: 1
name: disk-fill-leader
about: "The disk of the leader fills; it stays the leader but rejects writes."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 4m, kind: disk-fill, target: node-1, rate: 5GiB/min }
expect:
  causes:
    - { kind: disk-fill, entity: node-1 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
    - { action: instance.restart, target: broker-2 }
    - { action: instance.restart, target: broker-3 }
people: [ { after: 2m, answer: approve } ]
