# The machines, which hold the rows. A pod cannot ask for the zone of its node, so each zone has a
# StatefulSet of its own.
apiVersion: v1
kind: Service
metadata:
  name: heliosdb-machines
spec:
  clusterIP: None
  publishNotReadyAddresses: true  # Servers meet before they are ready.
  selector: {app: heliosdb, role: machine}
  ports:
    - {name: hidb, port: 7432}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: heliosdb-machines
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: heliosdb, role: machine}
---
apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: heliosdb-machines-a
    spec:
      serviceName: heliosdb-machines
      replicas: 1
      podManagementPolicy: Parallel
      # Updates of the three sets would run at once, and stop two members of a group.
      updateStrategy: {type: OnDelete}
      selector:
        matchLabels: {app: heliosdb, role: machine, zone: a}
      template:
        metadata:
          labels: {app: heliosdb, role: machine, zone: a}
        spec:
          nodeSelector: {topology.kubernetes.io/zone: zone-a}
          terminationGracePeriodSeconds: 60  # Longer than shutdown_grace.
          securityContext: &security
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
          containers: &containers
            - name: heliosdb
              image: heliosdb
              command: [/usr/bin/heliosdb, start]
              args:
                - --roles=storage
                - --data-dir=/var/lib/heliosdb/data
                - --listen=$(POD_IP)
                - --cluster=$(METADATA)
                - --group-self=$(POD).heliosdb-machines:7432
                - --zone=$(ZONE)
                - --group-secret-file=/run/secrets/heliosdb/group
              envFrom:
                - configMapRef: {name: heliosdb}
              env:
                - name: POD_IP
                  valueFrom:
                    fieldRef: {fieldPath: status.podIP}
                - name: POD
                  valueFrom:
                    fieldRef: {fieldPath: metadata.name}
                - name: ZONE
                  valueFrom:
                    fieldRef: {fieldPath: "metadata.labels['zone']"}
              ports:
                - {name: hidb, containerPort: 7432}
                - {name: http, containerPort: 8080}
              resources:
                requests: {cpu: "2", memory: 8Gi}
                limits: {memory: 8Gi}
              livenessProbe:
                httpGet: {path: /health/liveness, port: http}
                timeoutSeconds: 5
                failureThreshold: 6
              readinessProbe:
                httpGet: {path: /health/readiness, port: http}
                timeoutSeconds: 5
                periodSeconds: 5
              volumeMounts:
                - {name: data, mountPath: /var/lib/heliosdb}
                - {name: secrets, mountPath: /run/secrets/heliosdb, readOnly: true}
          volumes: &volumes
            - name: secrets
              secret: {secretName: heliosdb, defaultMode: 0440}
      volumeClaimTemplates: &claims
        - metadata:
            name: data
          spec:
            accessModes: [ReadWriteOnce]
            resources:
              requests: {storage: 200Gi}
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: heliosdb-machines-b
    spec:
      serviceName: heliosdb-machines
      replicas: 1
      podManagementPolicy: Parallel
      updateStrategy: {type: OnDelete}
      selector:
        matchLabels: {app: heliosdb, role: machine, zone: b}
      template:
        metadata:
          labels: {app: heliosdb, role: machine, zone: b}
        spec:
          nodeSelector: {topology.kubernetes.io/zone: zone-b}
          terminationGracePeriodSeconds: 60
          securityContext: *security
          containers: *containers
          volumes: *volumes
      volumeClaimTemplates: *claims
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: heliosdb-machines-c
    spec:
      serviceName: heliosdb-machines
      replicas: 1
      podManagementPolicy: Parallel
      updateStrategy: {type: OnDelete}
      selector:
        matchLabels: {app: heliosdb, role: machine, zone: c}
      template:
        metadata:
          labels: {app: heliosdb, role: machine, zone: c}
        spec:
          nodeSelector: {topology.kubernetes.io/zone: zone-c}
          terminationGracePeriodSeconds: 60
          securityContext: *security
          containers: *containers
          volumes: *volumes
      volumeClaimTemplates: *claims
