# The servers that run SQL. They keep no data, and clients may use any of them.
apiVersion: v1
kind: Service
metadata:
  name: heliosdb
spec:
  selector: {app: heliosdb, role: sql}
  sessionAffinity: ClientIP  # Sessions over HTTP live in one server.
  ports:
    - {name: postgresql, port: 5432}
    - {name: mysql, port: 3306}
    - {name: http, port: 8080}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: heliosdb-sql
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: heliosdb, role: sql}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: heliosdb-sql
spec:
  replicas: 2
  selector:
    matchLabels: {app: heliosdb, role: sql}
  template:
    metadata:
      labels: {app: heliosdb, role: sql}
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
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: heliosdb, role: sql}
      containers:
        - name: heliosdb
          image: heliosdb
          command: [/usr/bin/heliosdb, start]
          args:
            - --roles=compute
            - --listen=$(POD_IP)
            - --socket-dir=off
            - --cluster=$(METADATA)
            - --group-secret-file=/run/secrets/heliosdb/group
          envFrom:
            - configMapRef: {name: heliosdb}
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - {name: TMPDIR, value: /var/tmp/heliosdb}  # Where queries spill.
          ports:
            - {name: postgresql, containerPort: 5432}
            - {name: mysql, containerPort: 3306}
            - {name: http, containerPort: 8080}
          resources:
            requests: {cpu: "2", memory: 4Gi}
            limits: {memory: 4Gi}
          livenessProbe:
            httpGet: {path: /health/liveness, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/readiness, port: http}
            timeoutSeconds: 5
            periodSeconds: 5
          volumeMounts:
            - {name: spill, mountPath: /var/tmp/heliosdb}
            - {name: secrets, mountPath: /run/secrets/heliosdb, readOnly: true}
      volumes:
        - name: spill
          emptyDir: {}
        - name: secrets
          secret: {secretName: heliosdb, defaultMode: 0440}
