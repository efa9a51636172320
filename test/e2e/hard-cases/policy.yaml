# Every change needs an approval. Limits across targets are wide, because unrelated faults run side by side.
version: 1
name: hard-cases
mode: propose
timezone: UTC
people:
  oncall: { users: ["token:local"], role: admin }
approval: { from: [oncall], need: 1, expires: 10m }
limits:
  scope: namespace
  targetsAtOnce: 100
  oneFailureDomainAtATime: false
  changeBudget: { perTarget: 4 per 30m, perCluster: 100 per 1h }
  storm: { unhealthyOver: 100% }
  personQuiet: 1m
  allowDowntime: ["*"]
rules:
  - { id: ask-first, effect: ask, actions: ["*", resource.patch], why: An operator approves every change. }
