version: 1
playbook: restart-looping-unit
summary: Restart a systemd unit that is in a crash loop

params:
  unit: { type: instance, from: cause }

trigger:
  causes: [unit-crash-loop]
  engine: hosts
  cooldown: 30m

checks:
  - "!instance.ready(target)"
  - node.ready(target)
  - "!entity.held(target)"

steps:
  - id: restart
    each: unit
    action: instance.restart
    params: { graceMs: 0 }
    timeout: 60s

verify:
  after: 40s                              # a process that stays up for 30 s is no longer in a crash loop
  within: 3m
  expect:
    - instance.ready(target)

undo: { reason: "the unit was not serving, so restarting it needs no undo" }
