# A cluster of HeliosDB: docs/operate/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - settings.yaml
  - metadata.yaml
  - machines.yaml
  - sql.yaml
images:
  - name: heliosdb
    newName: registry.example.com/heliosdb
    newTag: 0.2.0
