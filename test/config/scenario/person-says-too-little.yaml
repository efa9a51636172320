# 15:79: faults[0].to: 2.5 is not a valid value
# 16:55: faults[1].to: 2.5 is not a valid value
# 17:5: faults[2].toText: worker has no earlier version to go back to
# 20:78: faults[5].to: 2 is not a valid value
# 21:5: faults[6].to: workload.set-resources needs this parameter
# 22:80: faults[7].to: instance.stop does not take this parameter
# 22:91: faults[7].toText: instance.stop does not take this parameter
# 23:5: faults[8].toText: queue.quarantine-message needs this parameter
# 24:106: faults[9].toText: there is no instance broker-9
version: 1
name: person-says-too-little
duration: 10m
cluster: { preset: stream-small }
faults:
  - { at: 1m, kind: human-action, target: worker, action: workload.scale, to: 2.5 }
  - { at: 2m, kind: human-action, target: worker, to: 2.5 }
  - { at: 3m, kind: human-action, target: worker, action: workload.rollback }
  - { at: 4m, kind: bad-deploy, target: worker }
  - { at: 5m, kind: human-action, target: worker, action: workload.rollback }
  - { at: 6m, kind: human-action, target: gateway, action: traffic.shed, to: 2 }
  - { at: 6m, kind: human-action, target: worker, action: workload.set-resources }
  - { at: 7m, kind: human-action, target: worker-1, action: instance.stop, to: 1, toText: now }
  - { at: 8m, kind: human-action, target: queue/orders, action: queue.quarantine-message }
  - { at: 9m, kind: human-action, target: replica-group/orders, action: replica.transfer-leader, toText: broker-9 }
