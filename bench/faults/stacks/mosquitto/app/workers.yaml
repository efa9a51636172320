apiVersion: apps/v1
kind: Deployment
metadata: { name: decoder }
spec:
  replicas: 2
  selector: { matchLabels: { app: decoder } }
  template:
    metadata: { labels: { app: decoder } }
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      securityContext: { runAsUser: 999, runAsGroup: 999 }
      hostAliases: [{ ip: BROKER_IP, hostnames: [mosquitto] }]
      containers:
        - name: decoder
          image: metering/jobs:1.0
          command: [python3, /app/decoder.py]
          env:
            - { name: BROKER, value: 'mosquitto:1883' }
            - { name: INPUT_TOPIC, value: uplink/frames }
            - { name: OUTPUT_TOPIC, value: decoded/readings }
          ports: [{ name: metrics, containerPort: 8000 }]
          startupProbe: { httpGet: { path: /healthz, port: metrics }, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 60 }
          readinessProbe: { httpGet: { path: /healthz, port: metrics }, periodSeconds: 10, timeoutSeconds: 5 }
          livenessProbe: { httpGet: { path: /healthz, port: metrics }, periodSeconds: 20, timeoutSeconds: 5 }
          resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 128Mi } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: writer }
spec:
  replicas: 2
  selector: { matchLabels: { app: writer } }
  template:
    metadata: { labels: { app: writer } }
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 15
      securityContext: { runAsUser: 999, runAsGroup: 999 }
      hostAliases: [{ ip: BROKER_IP, hostnames: [mosquitto] }, { ip: STORE_IP, hostnames: [influxdb] }]
      containers:
        - name: writer
          image: metering/jobs:1.0
          command: [python3, /app/writer.py]
          env:
            - { name: BROKER, value: 'mosquitto:1883' }
            - { name: INPUT_TOPIC, value: decoded/readings }
            - { name: INFLUX_URL, value: 'http://influxdb:8086' }
            - { name: INFLUX_DATABASE, value: metering }
          ports: [{ name: metrics, containerPort: 8000 }]
          startupProbe: { httpGet: { path: /healthz, port: metrics }, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 60 }
          readinessProbe: { httpGet: { path: /healthz, port: metrics }, periodSeconds: 10, timeoutSeconds: 5 }
          livenessProbe: { httpGet: { path: /healthz, port: metrics }, periodSeconds: 20, timeoutSeconds: 5 }
          resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 128Mi } }
