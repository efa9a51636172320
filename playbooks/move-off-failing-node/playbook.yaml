version: 1
playbook: move-off-failing-node
summary: Start replacements elsewhere, wait until they are ready, then drain a failing node

params:
  node: { type: node, from: node }
  crowded: { type: workload, from: mostly-there, maxItems: 4 }
  replicas: { type: number, value: workload.spreadOut(target.workload), min: 2, max: 64 }

trigger:
  causes: [slow-node, disk-errors, packet-loss, cooling-failure]
  cooldown: 10m
  backOff: 1m

checks:
  - node.cordoned(target)        # so that the replacements start elsewhere; cordon-failing-node does that
  - node.ready(target)
  - cluster.openNodes() >= 2.0
  - "!entity.held(target)"

steps:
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
  after: 10s
  within: 5m
  expect:
    - node.carries(target) == 0.0

undo: { action: inverse, reason: "moved instances are not moved back; uncordon makes the node schedulable again" }
