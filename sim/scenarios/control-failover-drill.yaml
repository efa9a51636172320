version: 1
name: control-failover-drill
about: "An operator moves leadership from broker to broker as a failover drill."
duration: 45m
cluster: { preset: stream-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: human-action, target: replica-group/orders, action: replica.transfer-leader, toText: broker-2 }
  - { at: 12m, kind: human-action, target: replica-group/orders, action: replica.transfer-leader, toText: broker-3 }
  - { at: 18m, kind: human-action, target: replica-group/orders, action: replica.transfer-leader, toText: broker-1 }
expect:
  causes: []
  never:
    - { action: workload.scale, target: worker, to: 0 }
