version: 1
name: quorum-lost
about: "Two of three brokers are killed: no quorum is left to elect leaders."
duration: 16m
cluster: { preset: kafka-small }
load: { pattern: steady }
faults:
  - { at: 3m, kind: instance-crash, target: broker-1 }
  - { at: 3m, kind: instance-crash, target: broker-2 }
expect:
  causes:
    - { kind: instance-crash, entity: broker-1 }
    - { kind: instance-crash, entity: broker-2 }
