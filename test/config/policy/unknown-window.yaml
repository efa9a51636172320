# expect: POLICY_UNKNOWN_WINDOW 7:
version: 1
name: bad
mode: guarded
timezone: Europe/Berlin
windows: { night: { cron: "0 22 * * *", lasts: 8h, effect: ask, why: one person on call } }
limits: { recovery: { setAside: [windows.nigth] } }
rules: []
