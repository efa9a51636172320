version: 1
playbook: drain-failing-node
summary: Drain a failing node

params:
  nodes: { type: node, from: nodes-there, maxItems: 3 }

trigger:
  causes: [slow-node, disk-errors, packet-loss, cooling-failure]
  cooldown: 10m
  backOff: 1m

checks:
  # Only while it is still failing: a node that has recovered is left alone.
  - node.cordoned(target) || node.shows(target, "peer-outlier") || node.shows(target, "level-high")
  - node.ready(target)
  - cluster.openNodes() >= 2.0
  - node.carries(target) >= 1.0
  - "!entity.held(target)"

steps:
  - id: drain
    each: nodes
    action: node.drain
    params: { graceMs: 10000 }
    timeout: 5m

verify:
  after: 30s
  within: 5m
  expect:
    - node.carries(target) == 0.0

undo: { reason: "moved instances are not moved back; uncordon makes the node schedulable again" }
