apiVersion: v1
kind: Service
metadata: {name: loans}
spec: {selector: {product: lending}, ports: [{name: http, port: 8080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: loans}
spec:
  replicas: 1
  selector: {matchLabels: {app: loans}}
  template:
    metadata: {labels: {app: loans, product: lending}}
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
metadata: {name: arrears-batch}
spec:
  replicas: 1
  selector: {matchLabels: {app: arrears-batch}}
  template:
    metadata: {labels: {app: arrears-batch, product: lending}}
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
              echo "INFO started"
              exec sleep 86400
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: branch-portal}
spec:
  replicas: 1
  selector: {matchLabels: {app: branch-portal}}
  template:
    metadata: {labels: {app: branch-portal}}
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
              url=$(echo "$LOANS_URL" | sed "s#//loans:#//$LOANS_SERVICE_HOST:#")
              while sleep 10; do
                if out=$(wget -q -O /dev/null "$url" 2>&1); then echo "INFO GET $LOANS_URL 200"
                else echo "ERROR GET $LOANS_URL failed: ${out#wget: }"; fi
              done
          env: [{name: LOANS_URL, value: 'http://loans:8080'}]
