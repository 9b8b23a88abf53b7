apiVersion: apps/v1
kind: Deployment
metadata:
  name: redis
spec:
  strategy: { type: Recreate } # Only one server may use the volume.
  selector:
    matchLabels: { app: redis }
  template:
    metadata:
      labels: { app: redis }
    spec:
      automountServiceAccountToken: false
      securityContext: { fsGroup: 999 }
      containers:
        - name: redis
          image: docker.io/library/redis:8
          # Keep maxmemory below the memory limit. Orca then refuses a package that doesn't fit, instead of getting Redis killed.
          # The append-only file keeps the keys of starts, and the list of deleted runs, across a restart.
          command: [sh, -c, 'exec redis-server --save "" --appendonly yes --dir /data --maxmemory 384mb --requirepass "$PASSWORD"']
          env:
            - name: PASSWORD
              valueFrom: { secretKeyRef: { name: secrets, key: Orca__Redis__Password } }
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 768Mi }
          volumeMounts: [{ name: data, mountPath: /data }]
          securityContext:
            runAsNonRoot: true
            runAsUser: 999
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: redis }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: redis
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 1Gi }
---
apiVersion: v1
kind: Service
metadata:
  name: redis
spec:
  selector: { app: redis }
  ports: [{ port: 6379 }]
