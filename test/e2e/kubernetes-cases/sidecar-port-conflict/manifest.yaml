apiVersion: apps/v1
kind: Deployment
metadata: {name: helpdesk}
spec:
  replicas: 1
  selector: {matchLabels: {app: helpdesk}}
  template:
    metadata: {labels: {app: helpdesk}}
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
        - name: stats-agent
          image: docker.io/homeostat/example:1
          imagePullPolicy: Never
          command:
            - sh
            - -c
            - |
              sleep 3
              echo "INFO serving statistics on :$PORT"
              exec httpd -f -p "$PORT" -h /tmp
          env: [{name: PORT, value: '8080'}]
