# What Homeostat may do to the example's hosts. What no rule allows is denied.
version: 1
name: shop-hosts
mode: guarded
timezone: UTC

people:
  oncall: { users: ["token:local"] }      # the token that the first start writes

approval: { from: [oncall], need: 1, expires: 10m, ownUnblock: true }

limits:
  targetsAtOnce: 1
  keepHealthy: { worker: 2 }
  changeBudget: { perTarget: 6 per 30m, perCluster: 30 per 1h }
  dataAge: { max: 30s }
  holdDown: { instance-crash: 5s, instance-hang: 15s }
  personQuiet: 1m                         # the agent leaves a unit alone for this long after you restart it

# Without `windows`, only `homeostat patch start` starts a rollout. The times are short so that it can be watched.
patching:
  minAge: 0s
  soak: 10s
  returnWithin: 30s
  retryAfter: 15s

rules:
  - id: restart-unit
    effect: auto
    actions: [instance.restart, instance.start]
    why: The other two hosts serve meanwhile.

  - id: patch
    effect: auto
    actions: [node.fetch-packages, node.patch]
    why: One host at a time, the canary first, and rolled back on harm.

  - id: stop-or-reboot
    effect: ask
    actions: [instance.stop, node.reboot]
    why: It takes a host out of service.

  - id: page
    effect: auto
    actions: [person.page]
    why: A page changes nothing on a host.

tests:
  - { action: instance.restart, target: host-1/shop.service, facts: { target.role: worker }, expect: auto, by: restart-unit }
  - { action: node.reboot, target: host-1, expect: ask }
