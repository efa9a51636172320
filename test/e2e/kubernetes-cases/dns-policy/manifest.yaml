apiVersion: v1
kind: Service
metadata: {name: headlines}
spec:
  selector: {app: headlines}
  ports: [{name: http, port: 8080, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: headlines}
spec:
  replicas: 1
  selector: {matchLabels: {app: headlines}}
  template:
    metadata: {labels: {app: headlines}}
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
metadata: {name: newsfeed}
spec:
  replicas: 1
  selector: {matchLabels: {app: newsfeed}}
  template:
    metadata: {labels: {app: newsfeed}}
    spec:
      terminationGracePeriodSeconds: 1
      dnsPolicy: None
      containers:
        - name: app
          image: docker.io/homeostat/example:1
          imagePullPolicy: Never
          command:
            - sh
            - -c
            - |
              while sleep 10; do
                out=$(wget -q -O /dev/null "$FEED_URL" 2>&1) || echo "ERROR GET $FEED_URL failed: ${out#wget: }"
              done
          env: [{name: FEED_URL, value: 'http://headlines:8080'}]
      dnsConfig: {nameservers: [127.0.0.99]}
