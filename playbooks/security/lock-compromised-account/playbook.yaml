version: 1
playbook: lock-compromised-account
summary: Lock the account, for passwords and keys

params:
  suspect: { type: node, from: suspect }

trigger:
  causes: [login-after-guessing, privilege-change]
  cooldown: 10s    # the next subject on the same host must not wait

checks:
  - "!entity.held(target)"

steps:
  - id: evidence
    each: suspect
    action: evidence.save-host
    timeout: 30s
  - id: contain
    each: suspect
    action: account.lock
    timeout: 90s

verify:
  after: 1s
  within: 30s
  expect:
    - containment.inForce(target, "lock")

undo: { action: inverse, reason: "saving evidence only reads" }
