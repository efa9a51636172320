version: 1
playbook: mitigate-move
summary: Start replacements elsewhere, wait until they are ready, then drain an outlier node

params:
  node: { type: node, from: node }
  crowded: { type: workload, from: mostly-there, maxItems: 4 }
  replicas: { type: number, value: workload.spreadOut(target.workload), min: 2, max: 64 }

trigger:
  causes: [suspected-node]
  minConfidence: 0%
  cooldown: 30m
  backOff: 1m

checks:
  - cluster.openNodes() >= 2.0
  - "!entity.held(target)"

steps:
  - id: cordon                   # so that the replacements start elsewhere
    each: node
    action: node.cordon
    when: ["!node.cordoned(target)"]
    timeout: 30s
  - id: surge
    each: crowded
    action: workload.scale
    params: { to: $replicas }
    timeout: 2m
    until:
      - 2.0 * workload.readyOnOpenNodes(target.workload) >= workload.desired(target.workload)
  - id: drain
    each: node
    action: node.drain
    params: { graceMs: 10000 }
    timeout: 5m

verify:
  after: 30s
  within: 150s
  expect:
    - slo.recovering("$slo")

undo: { action: inverse, reason: "moved instances are not moved back; uncordon makes the node schedulable again" }
