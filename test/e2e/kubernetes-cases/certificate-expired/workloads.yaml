apiVersion: apps/v1
kind: Deployment
metadata: {name: notary}
spec:
  replicas: 1
  selector: {matchLabels: {app: notary}}
  template:
    metadata: {labels: {app: notary}}
    spec:
      terminationGracePeriodSeconds: 1
      dnsPolicy: Default
      containers:
        - name: app
          image: docker.io/homeostat/example:1
          imagePullPolicy: Never
          command:
            - node
            - --input-type=commonjs
            - -e
            - |
              const read = (name) => require('fs').readFileSync(`/tls/${name}`);
              require('https').createServer({ key: read('tls.key'), cert: read('tls.crt') }, (_, response) => response.end('ok')).listen(8443);
              console.log('INFO listening on :8443');
          ports: [{name: https, containerPort: 8443}]
          volumeMounts: [{name: tls, mountPath: /tls}]
      volumes: [{name: tls, secret: {secretName: signer-tls}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: contracts}
spec:
  replicas: 1
  selector: {matchLabels: {app: contracts}}
  template:
    metadata: {labels: {app: contracts}}
    spec:
      terminationGracePeriodSeconds: 1
      dnsPolicy: Default
      containers:
        - name: app
          image: docker.io/homeostat/example:1
          imagePullPolicy: Never
          command:
            - node
            - --input-type=commonjs
            - -e
            - |
              const { SIGNING_URL, NOTARY_SERVICE_HOST, TRUSTED_CA } = process.env;
              const options = { host: NOTARY_SERVICE_HOST, port: 8443, servername: 'notary', ca: TRUSTED_CA };
              setInterval(() => require('https').get(options, (response) => response.resume())
                .on('error', (error) => console.log(`ERROR GET ${SIGNING_URL} failed: ${error.message}`)), 10000);
          env:
            - {name: SIGNING_URL, value: 'https://notary:8443'}
            - name: TRUSTED_CA
              valueFrom: {secretKeyRef: {name: signer-tls, key: tls.crt}}
