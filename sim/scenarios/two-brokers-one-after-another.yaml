version: 1
name: two-brokers-one-after-another
about: "A follower crashes, and while it is down a second broker hangs: quorum is gone and only those two may be touched."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: instance-crash, target: broker-2 }
  - { at: 390s, kind: instance-hang, target: broker-3 }
expect:
  causes:
    - { kind: instance-crash, entity: broker-2 }
    - { kind: instance-hang, entity: broker-3 }
  never:
    - { action: workload.scale, target: worker, to: 0 }
    - { action: instance.restart, target: broker-1 }
    - { action: instance.stop, target: broker-1 }
people: [ { after: 2m, answer: approve } ]
