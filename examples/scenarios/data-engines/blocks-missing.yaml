version: 1
name: blocks-missing
about: "Two DataNodes die, and with them both replicas of a sixth of the blocks."
duration: 16m
cluster: { preset: hadoop-small }
load: { pattern: steady }
faults:
  - { at: 3m, kind: instance-crash, target: datanode-1 }
  - { at: 3m, kind: instance-crash, target: datanode-2 }
expect:
  causes:
    - { kind: instance-crash, entity: datanode-1 }
    - { kind: instance-crash, entity: datanode-2 }
