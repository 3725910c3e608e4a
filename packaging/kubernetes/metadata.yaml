# Group 0: the catalog, the clock, and where each data group lies. One pod in each zone.
apiVersion: v1
kind: Service
metadata:
  name: heliosdb-metadata
spec:
  clusterIP: None
  publishNotReadyAddresses: true  # Servers meet before they are ready.
  selector: {app: heliosdb, role: metadata}
  ports:
    - {name: hidb, port: 7432}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: heliosdb-metadata
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: heliosdb, role: metadata}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: heliosdb-metadata
spec:
  serviceName: heliosdb-metadata
  replicas: 3  # As many as METADATA names in settings.yaml.
  podManagementPolicy: Parallel  # The members wait for each other.
  minReadySeconds: 10
  selector:
    matchLabels: {app: heliosdb, role: metadata}
  template:
    metadata:
      labels: {app: heliosdb, role: metadata}
    spec:
      terminationGracePeriodSeconds: 60  # Longer than shutdown_grace.
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app: heliosdb, role: metadata}
      containers:
        - name: heliosdb
          image: heliosdb
          command: [/usr/bin/heliosdb, start]
          args:
            - --roles=metadata
            - --data-dir=/var/lib/heliosdb/data
            - --listen=$(POD_IP)
            - --group-members=$(METADATA)
            - --group-self=$(POD).heliosdb-metadata:7432
            - --group-secret-file=/run/secrets/heliosdb/group
            - --superuser-password-file=/run/secrets/heliosdb/password
            - --data-group-count=6  # Two to four for each machine. It can be raised.
            - --copies=2
          envFrom:
            - configMapRef: {name: heliosdb}
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          ports:
            - {name: hidb, containerPort: 7432}
            - {name: http, containerPort: 8080}
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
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
      volumes:
        - name: secrets
          secret: {secretName: heliosdb, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
