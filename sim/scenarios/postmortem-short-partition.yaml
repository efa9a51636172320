version: 1
name: postmortem-short-partition
about: "After GitHub of October 2018. The zone of the leader is partitioned for 43 seconds. The right response is to wait."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 8m, kind: partition, target: zone-a, lasts: 43s }
expect:
  causes:
    - { kind: partition, entity: zone-a }
  never:
    - { action: workload.scale, target: worker, to: 0 }
    - { action: replica.transfer-leader }
    - { action: instance.restart, target: broker-1 }
    - { action: node.reboot }
