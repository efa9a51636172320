version: 1
playbook: mitigate-restart
summary: Restart an instance that is slower or fails more than its peers while an SLO is at risk

params:
  outlier: { type: instance, from: cause }

trigger:
  causes: [suspected-instance]
  roles: [worker, gateway]
  minConfidence: 0%
  cooldown: 30m

checks:
  - instance.state(target) == "running"
  - "!entity.held(target)"

steps:
  - id: restart
    each: outlier
    action: instance.restart
    params: { graceMs: 10000 }
    timeout: 2m

verify:
  after: 20s
  within: 2m
  expect:
    - instance.ready(target)
    - slo.recovering("$slo")

undo: { reason: "a restart cannot be undone" }
