apiVersion: v1
kind: PersistentVolume
metadata: {name: '${NS}', labels: {cases.example/of: '${NS}'}}
spec:
  capacity: {storage: 1Mi}
  accessModes: [ReadWriteOnce]
  storageClassName: ''
  claimRef: {namespace: '${NS}', name: drafts-disk}
  nfs: {server: storage.invalid, path: /data}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: drafts-disk}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: ''
  volumeName: ${NS}
  resources: {requests: {storage: 1Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: notebook}
spec:
  replicas: 1
  selector: {matchLabels: {app: notebook}}
  template:
    metadata: {labels: {app: notebook}}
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
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: drafts-disk}}]
      nodeSelector: {type: fake}
      tolerations: [{key: type, operator: Exists}]
