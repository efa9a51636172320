version: 1
playbook: elect-preferred-leaders
summary: Run a preferred leader election

params:
  group: { type: replica-group, from: cause }

trigger:
  causes: [imbalance]
  engine: kafka
  cooldown: 10m
  backOff: 2m

checks:
  - signal.raised(target, "unbalanced")
  - group.whole(target)
  - '!entity.held(target)'

steps:
  - id: elect-preferred
    each: group
    action: replica.elect-preferred
    timeout: 60s

verify:
  after: 5s
  within: 1m
  expect:
    - '!signal.raised(target, "unbalanced")'

undo: { reason: "the election only restores the preferred leaders" }
