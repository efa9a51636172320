version: 1
playbook: restart-leaking-worker
summary: Restart a worker whose memory will reach its limit, before it is killed

params:
  leaking: { type: instance, from: cause }

trigger:
  causes: [memory-leak]
  roles: [worker, gateway]
  cooldown: 30m

diagnose:                        # two of three, so that load alone is not mistaken for a leak
  require: 2
  of:
    - forecast.timeToLimitMs(target, "memory") < duration("30m")
    - trend.monotonic(target, "memory", duration("2m"))
    - peers.outlier(target, "memory") > 3.0

checks:
  - instance.state(target) == "running"
  - workload.healthyShare(target.workload) >= 0.6
  - node.ready(target)
  - "!entity.held(target)"

steps:
  - id: restart
    each: leaking
    action: instance.restart
    params: { graceMs: 10000 }
    timeout: 2m
    predict: { metric: memory, becomes: below, value: '0.7 * series.limit(target, "memory")', within: 2m, probability: 0.9 }

verify:
  after: 10s
  within: 5m
  expect:
    - instance.ready(target)
    - series.last(target, "memory") < 0.7 * series.limit(target, "memory")

undo: { reason: "a restart has no inverse; the queue redelivers unacknowledged messages" }
drill: { scenario: drill.yaml }
tests:
  - { name: one worker leaks, fixture: leak.jsonl, expect: { plan: [ { action: instance.restart, target: worker-3 } ] } }
  - { name: no worker leaks, fixture: calm.jsonl, expect: abstain }
