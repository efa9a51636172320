version: 1
playbook: reschedule-from-dead-node
summary: Reschedule the instances of a node or zone that is down

params:
  nodes: { type: node, from: nodes-down, maxItems: 10 }

trigger:
  causes: [node-crash, zone-loss]
  cooldown: 30m
  backOff: 1m

checks:
  # A short partition looks the same; while it lasts, adding workers is cheaper than a drain.
  - node.downMs(target) >= 300000.0 || node.strandsWorkload(target)
  - node.worthLeaving(target)
  - node.carries(target) >= 1.0
  - "!entity.held(target)"

steps:
  - id: drain
    each: nodes
    action: node.drain
    params: { graceMs: 0 }
    timeout: 20s                 # a node that is only partitioned may never answer, and other plans wait meanwhile

verify:
  after: 10s
  within: 3m
  expect:
    - node.carries(target) == 0.0

undo: { reason: "moved instances are not moved back; uncordon makes the node schedulable again" }
