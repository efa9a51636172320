version: 1
playbook: mitigate-drain
summary: Move work off an outlier node that an SLO at risk depends on

params:
  node: { type: node, from: node }

trigger:
  causes: [suspected-node]
  minConfidence: 0%
  cooldown: 30m
  backOff: 1m

checks:
  - "!node.lostAlone(target)"     # mitigate-reschedule does that
  - cluster.openNodes() >= 2.0
  - node.carries(target) >= 1.0
  - "!entity.held(target)"

steps:
  - id: drain
    each: node
    action: node.drain
    params: { graceMs: 10000 }
    timeout: 2m

verify:
  after: 30s
  within: 150s
  expect:
    - slo.recovering("$slo")

undo: { reason: "moved instances are not moved back; uncordon makes the node schedulable again" }
