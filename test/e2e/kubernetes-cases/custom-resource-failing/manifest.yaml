apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: 'buckets.${NS}.example.com', labels: {cases.example/of: '${NS}'}}
spec:
  group: ${NS}.example.com
  scope: Namespaced
  names: {kind: Bucket, plural: buckets}
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
