version: 1
playbook: drain-ill-node
summary: Drain the only node that is NotReady or under resource pressure

params:
  node: { type: node, from: node }

trigger:
  causes: [node-crash, node-pressure]
  engine: kubernetes
  cooldown: 30m
  backOff: 2m

checks:
  - "!node.ready(target) || signal.raised(target, \"node-pressure\")"
  - "!node.cordoned(target)"
  - cluster.illNodes() == 1.0
  - cluster.openNodes() >= 2.0
  - node.carries(target) >= 1.0
  - "!entity.held(target)"

steps:
  - id: drain
    each: node
    action: node.drain
    params: { graceMs: 0 }
    timeout: 5m

verify:
  after: 10s
  within: 3m
  expect:
    - node.carries(target) == 0.0

undo: { reason: "evicted pods are not moved back; uncordon makes the node schedulable again" }
