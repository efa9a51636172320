apiVersion: v1
kind: Service
metadata: {name: tax-tables}
spec:
  selector: {app: tax-tables}
  ports: [{name: http, port: 8080, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: tax-tables}
spec:
  replicas: 1
  selector: {matchLabels: {app: tax-tables}}
  template:
    metadata: {labels: {app: tax-tables}}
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
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: invoicing}
spec:
  replicas: 1
  selector: {matchLabels: {app: invoicing}}
  template:
    metadata: {labels: {app: invoicing}}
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
              # The cluster has no DNS, so the Service's address comes from its environment variable.
              url=$(echo "$TAX_URL" | sed "s#//tax-tables:#//$TAX_TABLES_SERVICE_HOST:#")
              while sleep 10; do
                if out=$(wget -q -O /dev/null "$url" 2>&1); then echo "INFO GET $TAX_URL 200"
                else echo "ERROR GET $TAX_URL failed: ${out#wget: }"; fi
              done
          env: [{name: TAX_URL, value: 'http://tax-tables:8080'}]
