version: 1
playbook: reclaim-disk
summary: Free the scratch space of a node before its disk is full

params:
  node: { type: node, from: node }

trigger:
  causes: [disk-fill]
  cooldown: 1h
  backOff: 10m

diagnose:
  require: 1
  of:
    - forecast.timeToLimitMs(target, "disk") < duration("672h")   # its root disk

checks:
  - node.ready(target)
  - series.last(target, "disk") > 0.5 * series.limit(target, "disk")
  - "!entity.held(target)"

due:
  - resource.due(target, "disk")

steps:
  - id: reclaim
    each: node
    action: storage.reclaim
    params: { pathId: scratch }
    timeout: 2m
    predict: { metric: disk, becomes: below, value: '0.8 * series.limit(target, "disk")', within: 3m, probability: 0.7 }

verify:
  after: 10s
  within: 5m
  expect:
    - resource.relieved()

undo: { reason: "deleted files cannot be restored; only paths declared as scratch are cleared" }
