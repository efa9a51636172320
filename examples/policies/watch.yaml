# Watch only: the agent records what it would do, and changes nothing. `homeostat why ID` shows each verdict.
version: 1
name: watch
mode: observe # raise it to propose, and the agent asks before each change
timezone: UTC
actionCatalogue: 3 # "*" grants no action that a later release adds

people:
  oncall: { users: ["token:local"], role: admin } # the token that the first start writes

rules:
  - { id: ask-first, effect: ask, actions: ["*"], why: An operator approves every change. }

tests:
  - { name: nothing runs, action: instance.restart, target: web-1, facts: { mode: observe }, expect: deny, by: mode }
  - { name: a higher mode asks, action: instance.restart, target: web-1, facts: { mode: guarded }, expect: ask }
