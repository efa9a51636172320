apiVersion: v1
kind: ConfigMap
metadata: {name: rate-rules}
data:
  limits.conf: |
    rate=50
    burst=200
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: throttler}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: throttler}}
  template:
    metadata: {labels: {app: throttler}}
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
              line=$(grep -nvE '^[a-z]+=[0-9]+$' /etc/throttler/limits.conf | head -1)
              if [ -n "$line" ]; then echo "FATAL /etc/throttler/limits.conf:${line%%:*}: expected an integer"; exit 78; fi
              echo ok >/tmp/index.html
              echo "INFO listening on :8080"
              exec httpd -f -p 8080 -h /tmp
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /, port: http}, periodSeconds: 10, timeoutSeconds: 5}
          volumeMounts: [{name: config, mountPath: /etc/throttler}]
      volumes: [{name: config, configMap: {name: rate-rules}}]
