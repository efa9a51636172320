apiVersion: v1
kind: Namespace
metadata: { name: NAMESPACE }
---
apiVersion: v1
kind: Service
metadata: { name: mosquitto }
spec: { selector: { app: mosquitto }, ports: [{ name: mqtt, port: 1883 }] }
---
apiVersion: v1
kind: Service
metadata: { name: influxdb }
spec: { selector: { app: influxdb }, ports: [{ name: http, port: 8086 }] }
---
apiVersion: v1
kind: Service
metadata: { name: prometheus }
spec: { selector: { app: prometheus }, ports: [{ name: web, port: 9090 }] }
