apiVersion: v1
kind: Service
metadata: {name: almanac}
spec: {selector: {app: almanac}, ports: [{name: http, port: 8080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: almanac}
spec:
  replicas: 1
  selector: {matchLabels: {app: almanac}}
  template:
    metadata: {labels: {app: almanac}}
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
              httpd -p 9102 -h /tmp
              echo ok >/tmp/index.html
              echo "INFO listening on :8080"
              exec httpd -f -p 8080 -h /tmp
          ports: [{name: metrics, containerPort: 9102}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: planner}
spec:
  replicas: 1
  selector: {matchLabels: {app: planner}}
  template:
    metadata: {labels: {app: planner}}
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
              url=$(echo "$ALMANAC_URL" | sed "s#//almanac:#//$ALMANAC_SERVICE_HOST:#")
              while sleep 10; do
                if out=$(wget -q -O /dev/null "$url" 2>&1); then echo "INFO GET $ALMANAC_URL 200"
                else echo "ERROR GET $ALMANAC_URL failed: ${out#wget: }"; fi
              done
          env: [{name: ALMANAC_URL, value: 'http://almanac:8080'}]
