groups:
  - name: meters
    rules:
      - { alert: TargetDown, expr: up == 0, for: 1m, labels: { severity: critical } }
      - { alert: GearmanDown, expr: gearman_up == 0, for: 1m, labels: { severity: critical } }
      - { alert: GearmanBacklog, expr: gearman_status_total > 20, for: 1m, labels: { severity: warning } }
      - alert: GearmanNoWorkers
        expr: gearman_status_workers == 0 and gearman_status_total > 0
        for: 1m
        labels: { severity: critical }
