# yaml-language-server: $schema=../../docs/reference/homeostat-policy-v1.schema.json
#
# The policy of a first installation: the agent watches, says what it would do, and does nothing. Read its verdicts for a
# while (`homeostat incident ls`, `homeostat why ID`), then raise `mode` one step at a time:
#
#   observe     verdicts are written down, nothing runs
#   propose     every act waits for a person
#   guarded     rules with `effect: auto` act alone where the act can be undone or needs no undo
#   autonomous  every rule with `effect: auto` acts alone
#
# `homeostat policy lint FILE` finds mistakes, `homeostat policy explain ACTION TARGET --policy FILE` says what would be.
version: 1
name: starter
mode: observe
timezone: UTC # yours, such as Europe/Berlin; windows are read in it

people: # identities, never display names: unix:NAME, slack:U..., token:NAME
  oncall: { users: ["unix:root"] } # put your own on-call people here

limits:
  targetsAtOnce: 1
  keepHealthy: { worker: "60%", gateway: "50%", broker: "60%", coordinator: "60%", storage: "60%" }
  changeBudget: { perTarget: 1 per 30m, perCluster: 4 per 1h }
  recovery: { setAside: [targetsAtOnce, changeBudget] }   # these do not hold back starting what is down (docs/recovery.md)

approval: { from: [oncall], need: 1, expires: 10m }

rules:
  - id: restart-worker
    effect: auto
    actions: [instance.restart, instance.start]
    when: target.role == "worker" && diagnosis.confidence >= 0.8
    earned: { succeededMin: 5, lowerBound: 0.55 } # until then a person is asked
    why: Workers are replaceable and queues redeliver.

  - id: restart-others
    effect: ask
    actions: [instance.restart, instance.start]
    when: target.role != "worker"
    why: Brokers, coordinators, storage and gateways carry state or traffic.

  - id: scale-workers
    effect: ask
    actions: [workload.scale]
    when: target.role == "worker" && plan.to >= 1 && plan.to <= 16 && plan.change <= 4
    why: Capacity costs money.

  - id: revert-change
    effect: ask
    actions: [change.revert]
    why: The change may have been intended.

  - id: page
    effect: auto
    actions: [person.page]
    why: A page changes nothing in the cluster.

tests:
  - { name: nothing runs at first, action: instance.restart, target: worker-1, facts: { target.role: worker }, expect: deny, by: mode }
  - { name: brokers are asked about, action: instance.restart, target: broker-1, facts: { target.role: broker, mode: guarded }, expect: ask, by: restart-others }
  - { name: scaling to nothing is never allowed, action: workload.scale, target: worker, facts: { target.role: worker, plan.to: 0 }, expect: deny }
