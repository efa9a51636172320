version: 1
playbook: move-replicas-off-broker
summary: Move the replicas of a failed disk to other brokers

params:
  member: { type: instance, from: cause }

trigger:
  causes: [disk-errors]
  engine: kafka
  cooldown: 6h

checks:
  - signal.raised(target, "disk-offline")
  - '!group.whole(target)'
  - '!entity.held(target)'

steps:
  - id: decommission
    each: member
    action: instance.decommission
    timeout: 60s

verify:
  after: 10s
  within: 6h
  expect:
    - group.whole(target)

undo: { reason: "reassigned replicas are not moved back" }
