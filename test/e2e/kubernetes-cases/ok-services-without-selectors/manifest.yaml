apiVersion: v1
kind: Service
metadata: {name: mainframe}
spec: {clusterIP: None, ports: [{name: sql, port: 5432}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: mainframe-1
  labels:
    kubernetes.io/service-name: mainframe
    endpointslice.kubernetes.io/managed-by: staff
addressType: IPv4
ports: [{name: sql, port: 5432}]
endpoints: [{addresses: [192.0.2.10]}]
---
apiVersion: v1
kind: Service
metadata: {name: mail-gateway}
spec: {type: ExternalName, externalName: mail.example.com}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: reporting}
spec:
  replicas: 1
  selector: {matchLabels: {app: reporting}}
  template:
    metadata: {labels: {app: reporting}}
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
          env:
            - {name: DATABASE, value: 'mainframe:5432'}
            - {name: SMTP, value: 'mail-gateway:25'}
            - {name: DOCS_URL, value: 'https://docs.example.com'}
      nodeSelector: {type: fake}
      tolerations: [{key: type, operator: Exists}]
