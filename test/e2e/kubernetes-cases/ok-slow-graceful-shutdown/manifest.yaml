apiVersion: v1
kind: Service
metadata: {name: livestream}
spec:
  selector: {app: livestream}
  ports: [{name: http, port: 8080, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: livestream}
spec:
  replicas: 1
  selector: {matchLabels: {app: livestream}}
  template:
    metadata: {labels: {app: livestream}}
    spec:
      terminationGracePeriodSeconds: 180
      dnsPolicy: Default
      containers:
        - name: app
          image: docker.io/homeostat/example:1
          imagePullPolicy: Never
          command:
            - sh
            - -c
            - |
              trap 'exit 0' TERM
              echo ok >/tmp/index.html
              echo "INFO listening on :8080"
              httpd -f -p 8080 -h /tmp &
              wait
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /, port: http}, periodSeconds: 10, timeoutSeconds: 5}
          env: [{name: DRAIN_SECONDS, value: '150'}]
          lifecycle: {preStop: {exec: {command: [sh, -c, sleep "$DRAIN_SECONDS"; kill 1]}}}
