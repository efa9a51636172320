apiVersion: v1
kind: Secret
metadata: {name: points-login}
stringData: {password: example-before}
---
apiVersion: v1
kind: Service
metadata: {name: points-store}
spec:
  selector: {app: points-store}
  ports: [{name: http, port: 8080, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: points-store}
spec:
  replicas: 1
  selector: {matchLabels: {app: points-store}}
  template:
    metadata: {labels: {app: points-store}}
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
              echo "/:rewards:$PASSWORD" >/etc/httpd.conf
              echo ok >/tmp/index.html
              echo "INFO listening on :8080"
              exec httpd -f -p 8080 -h /tmp
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {tcpSocket: {port: http}, periodSeconds: 10, timeoutSeconds: 5}
          env:
            - name: PASSWORD
              valueFrom: {secretKeyRef: {name: points-login, key: password}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: rewards}
spec:
  replicas: 1
  selector: {matchLabels: {app: rewards}}
  template:
    metadata: {labels: {app: rewards}}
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
              url=$(echo "$POINTS_URL" | sed "s#//points-store:#//$POINTS_STORE_SERVICE_HOST:#")
              while sleep 10; do
                if out=$(wget -q -O /dev/null --header "Authorization: Basic $(printf rewards:%s "$PASSWORD" | base64)" "$url" 2>&1); then echo "INFO GET $POINTS_URL 200"
                else echo "ERROR GET $POINTS_URL failed: ${out#wget: }"; fi
              done
          env:
            - {name: POINTS_URL, value: 'http://points-store:8080'}
            - name: PASSWORD
              valueFrom: {secretKeyRef: {name: points-login, key: password}}
