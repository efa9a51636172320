apiVersion: v1
kind: Service
metadata: {name: roster-db}
spec:
  selector: {app: roster-db}
  ports: [{name: http, port: 8080, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: roster-db}
spec:
  replicas: 1
  selector: {matchLabels: {app: roster-db}}
  template:
    metadata: {labels: {app: roster-db}}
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
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: enrolment}
spec:
  replicas: 1
  selector: {matchLabels: {app: enrolment}}
  template:
    metadata: {labels: {app: enrolment}}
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
      initContainers:
        - name: await-db
          image: docker.io/homeostat/example:1
          imagePullPolicy: Never
          command:
            - sh
            - -c
            - |
              until [ -n "$ROSTER_SQL_SERVICE_HOST" ]; do echo "waiting for $DATABASE"; sleep 15; done
          env: [{name: DATABASE, value: 'roster-sql:8080'}]
