version: 1
playbook: transfer-leader-off-sick-broker
summary: Move leadership away from a broker whose node or disk is failing

params:
  groups: { type: replica-group, from: groups-led, maxItems: 2 }

trigger:
  causes: [slow-node, disk-errors, packet-loss, disk-fill, cooling-failure, leader-flapping]
  roles: [broker]
  cooldown: 15m
  backOff: 1m

checks:
  - group.spare(target) >= 1.0
  - group.ledBy(target) != ""
  - "!entity.held(target)"

steps:
  - id: transfer
    each: groups
    action: replica.transfer-leader
    timeout: 60s

verify:
  after: 10s
  within: 2m
  expect:
    - group.ledBy(target) != ""
    - group.spare(target) >= 0.0

undo: { reason: "any in-sync member may lead; moving back would only repeat the pause" }
drill: { scenario: drill.yaml }
