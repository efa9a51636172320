apiVersion: v1
kind: Service
metadata: {name: shipping-rates}
spec:
  selector: {app: shipping-rates}
  ports: [{name: http, port: 8080, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shipping-rates}
spec:
  replicas: 1
  selector: {matchLabels: {app: shipping-rates}}
  template:
    metadata: {labels: {app: shipping-rates}}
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
metadata: {name: basket}
spec:
  replicas: 1
  selector: {matchLabels: {app: basket}}
  template:
    metadata: {labels: {app: basket}}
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
              url=$(echo "$RATES_URL" | sed "s#//shipping-rates:#//$SHIPPING_RATES_SERVICE_HOST:#")
              while sleep 10; do
                if [ -e /tmp/no-record ]; then echo "ERROR GET $RATES_URL failed: lookup shipping-rates: no such host"; continue; fi
                if out=$(wget -q -O /dev/null "$url" 2>&1); then echo "INFO GET $RATES_URL 200"
                else echo "ERROR GET $RATES_URL failed: ${out#wget: }"; fi
              done
          env: [{name: RATES_URL, value: 'http://shipping-rates:8080'}]
