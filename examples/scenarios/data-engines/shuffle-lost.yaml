version: 1
name: shuffle-lost
about: "A worker is lost in the second stage, along with a third of the shuffle data of the first."
duration: 16m
cluster: { preset: spark-small }
load: { pattern: steady }
faults:
  - { at: 4m, kind: instance-crash, target: worker-2 }
expect:
  causes:
    - { kind: instance-crash, entity: worker-2 }
