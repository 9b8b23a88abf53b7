# Runs one plan. The Job succeeds if the run passes. To run it again, delete the Job and apply the overlay again.
apiVersion: batch/v1
kind: Job
metadata:
  name: leader
spec:
  # Never repeat a run that failed.
  backoffLimit: 0
  template:
    metadata:
      labels: { app: leader }
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 360
      automountServiceAccountToken: false
      securityContext:
        fsGroup: 1654 # the image's user, who writes the reports
      containers:
        - name: leader
          image: orca
          args: [leader, --out, /reports]
          envFrom:
            - configMapRef: { name: settings }
            - configMapRef: { name: run }
            - secretRef: { name: secrets }
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 512Mi }
          securityContext:
            runAsNonRoot: true
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
          volumeMounts:
            - { name: packages, mountPath: /packages, readOnly: true }
            - { name: home, mountPath: /home/app }
            - { name: tmp, mountPath: /tmp }
            - { name: reports, mountPath: /reports }
      volumes:
        - name: packages
          secret: { secretName: packages }
        - name: home
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        - name: reports
          persistentVolumeClaim: { claimName: reports }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: reports
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 1Gi }
