version: 1
playbook: cordon-failing-node
summary: Cordon a failing node

params:
  node: { type: node, from: node }

trigger:
  causes: [slow-node, disk-errors, packet-loss, cooling-failure]
  cooldown: 30m
  backOff: 1m

diagnose:                        # only while it is still failing: a node that has recovered is left alone
  require: 1
  of:
    - node.shows(target, "peer-outlier")
    - node.shows(target, "level-high")

checks:
  - node.ready(target)
  - "!node.cordoned(target)"
  - cluster.openNodes() >= 3.0
  - "!entity.held(target)"

steps:
  - id: cordon
    each: node
    action: node.cordon
    timeout: 30s

verify:
  after: 2s
  within: 60s
  expect:
    - node.cordoned(target)

undo: { action: inverse }
