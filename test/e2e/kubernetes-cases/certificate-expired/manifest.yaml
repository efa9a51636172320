apiVersion: v1
kind: Service
metadata: {name: notary}
spec: {selector: {app: notary}, ports: [{name: https, port: 8443}]}
