version: 1
name: ask
extends: ask@2
timezone: UTC
people: { oncall: { users: ["token:local"], role: admin } }
approval: { from: [oncall] }
