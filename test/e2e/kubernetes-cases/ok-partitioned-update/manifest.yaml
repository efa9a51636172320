apiVersion: v1
kind: Service
metadata: {name: shards}
spec:
  selector: {app: shards}
  ports: [{name: http, port: 8080, targetPort: http}]
  clusterIP: None
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: shards}
spec:
  replicas: 2
  serviceName: shards
  updateStrategy: {rollingUpdate: {partition: 1}}
  selector: {matchLabels: {app: shards}}
  template:
    metadata: {labels: {app: shards}}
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
      nodeSelector: {type: fake}
      tolerations: [{key: type, operator: Exists}]
