global: { scrape_interval: 15s, evaluation_interval: 15s }
rule_files: [alerts.yml]
scrape_configs:
  - { job_name: gearman, metrics_path: /cgi-bin/metrics, static_configs: [{ targets: ["gearman-exporter:9418"] }] }
  - { job_name: influxdb, static_configs: [{ targets: ["influxdb:8086"] }] }
