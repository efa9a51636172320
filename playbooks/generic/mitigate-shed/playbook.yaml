version: 1
playbook: mitigate-shed
summary: Shed load, as a last resort, while saturated consumers keep an SLO violated

params:
  producer: { type: workload, from: producer }

trigger:
  causes: [suspected-overload]
  minConfidence: 0%
  cooldown: 30m
  backOff: 1m

diagnose:
  require: 1
  of:
    - signal.raised(target, "slo-burn")

checks:
  - workload.consumerLoad(target.workload) >= 0.9
  - "!entity.held(target)"

steps:
  - id: shed
    each: producer
    action: traffic.shed
    params: { ratio: 0.5 }
    timeout: 60s

verify:
  after: 60s
  within: 30m
  expect:
    # The busiest consumer could take the whole load again.
    - slo.recovering("$slo")
    - workload.consumerLoad(target.workload) < 0.45
  afterwards: undo

undo: { action: inverse }
