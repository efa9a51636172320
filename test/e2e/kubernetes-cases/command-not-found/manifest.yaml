apiVersion: apps/v1
kind: Deployment
metadata: {name: payslips}
spec:
  replicas: 1
  selector: {matchLabels: {app: payslips}}
  template:
    metadata: {labels: {app: payslips}}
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
