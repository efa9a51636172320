version: 1
playbook: restart-leaking-worker
summary: Restart a worker that leaks, before it reaches its limit

params:
  leaking: { type: instance, from: cause }

trigger:
  causes: [memory-leak, resource-leak]
  roles: [worker, gateway]
  cooldown: 30m

diagnose:                        # not growth that follows the load, which a restart would not end
  require: 1
  of:
    - resource.runsOut(target, "leak")

checks:
  - instance.state(target) == "running"
  - workload.healthyShare(target.workload) >= 0.6
  - node.ready(target)
  - "!entity.held(target)"

due:
  - resource.due(target, "leak")

steps:
  - id: restart
    each: leaking
    action: instance.restart
    params: { graceMs: 10000 }
    timeout: 2m
    predict: { metric: memory, becomes: below, value: '0.7 * resource.limitOf(target, "memory")', within: 2m, probability: 0.9 }

verify:
  after: 10s
  within: 5m
  expect:
    - instance.ready(target)
    - resource.relieved()

undo: { reason: "a restart has no inverse; the queue redelivers unacknowledged messages" }
drill: { scenario: drill.yaml }
tests:
  - { name: one worker leaks, fixture: leak.jsonl, expect: { plan: [ { action: instance.restart, target: worker-3 } ] } }
  - { name: no worker leaks, fixture: calm.jsonl, expect: abstain }
