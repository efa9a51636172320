apiVersion: v1
kind: ConfigMap
metadata: {name: archivist-settings}
data: {retention-days: '30', region: north}
---
apiVersion: v1
kind: Service
metadata: {name: archivist}
spec:
  selector: {app: archivist}
  ports: [{name: http, port: 8080, targetPort: http}]
  clusterIP: None
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: archivist}
spec:
  replicas: 1
  serviceName: archivist
  selector: {matchLabels: {app: archivist}}
  template:
    metadata: {labels: {app: archivist}}
    spec:
      terminationGracePeriodSeconds: 1
      dnsPolicy: Default
      containers:
        - name: app
          image: docker.io/homeostat/example:1
          imagePullPolicy: Never
          command:
            - sh
            - -c
            - |
              echo ok >/tmp/index.html
              echo "INFO listening on :8080"
              exec httpd -f -p 8080 -h /tmp
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /, port: http}, periodSeconds: 10, timeoutSeconds: 5}
          env:
            - name: RETENTION
              valueFrom: {configMapKeyRef: {name: archivist-settings, key: retention_days}}
