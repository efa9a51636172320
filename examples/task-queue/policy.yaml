# A policy that asks before every change, with the rules that were drafted from ./runbooks.
# Ask for everything: the agent proposes remediations, and runs each only after `homeostat approve ID`.
version: 1
name: invoices
mode: propose
timezone: UTC
actionCatalogue: 3 # "*" grants no action that a later release adds

people:
  oncall: { users: ["token:local"], role: admin } # the token that the first start writes

# A sole operator approves their own proposals. Remove ownRequest once there is a second approver.
approval: { from: [oncall], need: 1, expires: 10m, ownRequest: true }

limits:
  scope: namespace # a plan in one namespace does not hold up another
  # An approver may restart or roll back the only instance of these workloads, but never that of a data store.
  allowDowntime: ["invoices-api", "invoices-mailer", "invoices-nginx", "invoices-worker"]
  changeBudget: { perTarget: 4 per 30m, perCluster: 30 per 1h } # each restart in turn counts
  recovery: { setAside: [changeBudget] } # starting what is down does not

rules:
  - { id: ask-first, effect: ask, actions: ["*"], why: An operator approves every change. }
  - id: runbook-lock
    effect: ask
    actions: [custom.end-blocking-session]
    why: An operator approves each run.
  - id: runbook-nginx
    effect: ask
    actions: [custom.reload-nginx]
    why: An operator approves each run.
  - id: runbook-workers
    effect: ask
    actions: [instance.restart]
    when: plan.playbook == "runbook-workers"
    why: An operator approves each run.

tests:
  - { name: a restart asks, action: instance.restart, target: web-1, expect: ask }
  - { name: a rollback asks, action: workload.rollback, target: web, expect: ask }
  - { name: a higher mode asks too, action: instance.restart, target: web-1, facts: { mode: autonomous }, expect: ask }
