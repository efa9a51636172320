apiVersion: v1
kind: ConfigMap
metadata: { name: mosquitto }
data:
  mosquitto.conf: |
    persistence true
    persistence_location /data/
    autosave_interval 30
    persistent_client_expiration 1d
    max_queued_messages 1000
    log_dest stderr
    listener 1883
    allow_anonymous true
  exporter.yaml: |
    mqtt:
      server: tcp://127.0.0.1:1883
      client_id: exporter
      topic_path: $SYS/broker/#
      device_id_regex: '^.SYS/(?P<deviceid>broker)/'
      metric_per_topic_config: { metric_name_regex: '^.SYS/broker/(?P<metricname>.*)' }
    cache: { timeout: 24h }
    json_parsing: { separator: . }
    metrics:
      - { mqtt_name: clients/connected, prom_name: mosquitto_clients_connected, type: gauge, omit_timestamp: true }
      - { mqtt_name: clients/disconnected, prom_name: mosquitto_clients_disconnected, type: gauge, omit_timestamp: true }
      - { mqtt_name: subscriptions/count, prom_name: mosquitto_subscriptions_count, type: gauge, omit_timestamp: true }
      - { mqtt_name: shared_subscriptions/count, prom_name: mosquitto_shared_subscriptions_count, type: gauge, omit_timestamp: true }
      - { mqtt_name: retained messages/count, prom_name: mosquitto_retained_messages_count, type: gauge, omit_timestamp: true }
      - { mqtt_name: store/messages/count, prom_name: mosquitto_store_messages_count, type: gauge, omit_timestamp: true }
      - { mqtt_name: store/messages/bytes, prom_name: mosquitto_store_messages_bytes, type: gauge, omit_timestamp: true }
      - { mqtt_name: heap/current, prom_name: mosquitto_heap_current, type: gauge, omit_timestamp: true }
      - { mqtt_name: publish/messages/received, prom_name: mosquitto_publish_messages_received_total, type: counter, omit_timestamp: true }
      - { mqtt_name: publish/messages/sent, prom_name: mosquitto_publish_messages_sent_total, type: counter, omit_timestamp: true }
      - { mqtt_name: publish/messages/dropped, prom_name: mosquitto_publish_messages_dropped_total, type: counter, omit_timestamp: true }
      - { mqtt_name: bytes/received, prom_name: mosquitto_bytes_received_total, type: counter, omit_timestamp: true }
      - { mqtt_name: bytes/sent, prom_name: mosquitto_bytes_sent_total, type: counter, omit_timestamp: true }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: mosquitto }
spec:
  serviceName: mosquitto
  selector: { matchLabels: { app: mosquitto } }
  template:
    metadata: { labels: { app: mosquitto } }
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      securityContext: { runAsUser: 999, runAsGroup: 999 }
      volumes: [{ name: config, configMap: { name: mosquitto } }, { name: data, hostPath: { path: DISKS/mosquitto } }]
      containers:
        - name: mosquitto
          image: metering/mosquitto:2.0.11
          command: [mosquitto, -c, /config/mosquitto.conf]
          ports: [{ name: mqtt, containerPort: 1883 }]
          readinessProbe: { tcpSocket: { port: mqtt }, periodSeconds: 5, timeoutSeconds: 5 }
          livenessProbe: { tcpSocket: { port: mqtt }, initialDelaySeconds: 30, periodSeconds: 20, timeoutSeconds: 5 }
          resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 64Mi } }
          volumeMounts: [{ name: config, mountPath: /config }, { name: data, mountPath: /data }]
        - name: exporter
          image: metering/mqtt-exporter:0.1.7
          command: [prometheus-mqtt-exporter, -config, /config/exporter.yaml]
          ports: [{ name: metrics, containerPort: 9641 }]
          resources: { requests: { cpu: 5m, memory: 16Mi }, limits: { memory: 64Mi } }
          volumeMounts: [{ name: config, mountPath: /config }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: influxdb }
data:
  influxdb.conf: |
    reporting-enabled = false
    [meta]
    dir = "/data/meta"
    [data]
    dir = "/data/data"
    wal-dir = "/data/wal"
    query-log-enabled = false
    cache-max-memory-size = "128m"
    max-values-per-tag = 5000
    [monitor]
    store-enabled = false
    [http]
    max-concurrent-write-limit = 4
    max-enqueued-write-limit = 16
    enqueued-write-timeout = 5000000000
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: influxdb }
spec:
  serviceName: influxdb
  selector: { matchLabels: { app: influxdb } }
  template:
    metadata: { labels: { app: influxdb } }
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      securityContext: { runAsUser: 999, runAsGroup: 999 }
      volumes: [{ name: config, configMap: { name: influxdb } }, { name: data, hostPath: { path: DISKS/influxdb } }]
      containers:
        - name: influxdb
          image: metering/influxdb:1.6.7
          command: [influxd, -config, /config/influxdb.conf]
          ports: [{ name: http, containerPort: 8086 }]
          readinessProbe: { httpGet: { path: /ping, port: http }, periodSeconds: 5, timeoutSeconds: 5 }
          livenessProbe: { httpGet: { path: /ping, port: http }, initialDelaySeconds: 30, periodSeconds: 20, timeoutSeconds: 5 }
          resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 512Mi } }
          volumeMounts: [{ name: config, mountPath: /config }, { name: data, mountPath: /data }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: prometheus }
data:
  alerts.yml: |
    groups:
      - name: metering
        rules:
          - { alert: TargetDown, expr: up == 0, for: 1m }
          - { alert: BrokerDropsMessages, expr: 'rate(mosquitto_publish_messages_dropped_total[1m]) > 0', for: 1m }
          - { alert: DecodeErrors, expr: 'rate(decoder_errors_total[1m]) > 0', for: 1m }
          - { alert: WriteErrors, expr: 'rate(writer_write_errors_total[1m]) > 0', for: 1m }
          - { alert: NothingWritten, expr: 'sum by (job) (rate(writer_points_written_total[1m])) == 0', for: 1m }
  prometheus.yml: |
    global: { scrape_interval: 15s, evaluation_interval: 15s }
    rule_files: [alerts.yml]
    scrape_configs:
      - job_name: pods
        kubernetes_sd_configs: [{ role: pod, namespaces: { names: [NAMESPACE] } }]
        relabel_configs:
          - { source_labels: [__meta_kubernetes_pod_container_port_name], regex: metrics|http, action: keep }
          - { source_labels: [__meta_kubernetes_pod_label_app], target_label: job }
          - { source_labels: [__meta_kubernetes_namespace], target_label: namespace }
          - { source_labels: [__meta_kubernetes_pod_name], target_label: pod }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: prometheus }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: prometheus }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view }
subjects: [{ kind: ServiceAccount, name: prometheus }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: prometheus }
spec:
  selector: { matchLabels: { app: prometheus } }
  template:
    metadata: { labels: { app: prometheus } }
    spec:
      serviceAccountName: prometheus
      containers:
        - name: prometheus
          image: metering/prometheus:v2.34.0
          command: [prometheus, --config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/data]
          ports: [{ name: web, containerPort: 9090 }]
          resources: { requests: { cpu: 10m, memory: 100Mi }, limits: { memory: 512Mi } }
          volumeMounts: [{ name: config, mountPath: /etc/prometheus }]
      volumes: [{ name: config, configMap: { name: prometheus } }]
