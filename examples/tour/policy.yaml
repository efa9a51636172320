# An action that no rule allows is denied.
version: 1
name: tour
mode: guarded
timezone: UTC

people:
  oncall: { users: ["token:local"] }      # you: the token that the first start writes

# A sole operator approves their own proposals. Remove ownRequest once there is a second approver.
approval: { from: [oncall], need: 1, expires: 30m, ownRequest: true }

rules:
  - id: ask-me-first
    effect: ask
    actions: [instance.restart]
    when: target.role == "worker"
    why: The agent has no track record yet.
