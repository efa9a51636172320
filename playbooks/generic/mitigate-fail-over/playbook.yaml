version: 1
playbook: mitigate-fail-over
summary: Move the leader of a replica group off an outlier node while an SLO is at risk

params:
  groups: { type: replica-group, from: groups-led, maxItems: 2 }

trigger:
  causes: [suspected-node]
  minConfidence: 0%
  cooldown: 15m
  backOff: 1m

checks:
  - group.spare(target) >= 1.0
  - group.ledBy(target) != ""
  - "!entity.held(target)"

steps:
  - id: transfer
    each: groups
    action: replica.transfer-leader
    timeout: 60s

verify:
  after: 10s
  within: 45s
  expect:
    - group.ledBy(target) != ""
    - slo.recovering("$slo")

undo: { reason: "any in-sync member may lead; moving back would only repeat the pause" }
