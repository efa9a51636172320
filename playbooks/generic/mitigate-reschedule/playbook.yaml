version: 1
playbook: mitigate-reschedule
summary: Reschedule the instances of a node or zone that is down, while an SLO is at risk

params:
  nodes: { type: node, from: nodes-down, maxItems: 10 }

trigger:
  causes: [suspected-node]
  minConfidence: 0%
  cooldown: 30m
  backOff: 1m

checks:
  - node.lostAlone(target)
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
    # Not the SLO: it may also need the nodes of the next plan, and there is nothing to undo.
    - node.carries(target) == 0.0

undo: { reason: "moved instances are not moved back; uncordon makes the node schedulable again" }
