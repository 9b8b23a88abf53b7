# A pod to copy the reports from, because the leader's pod has ended.
apiVersion: v1
kind: Pod
metadata:
  name: reports
spec:
  containers:
    - name: reports
      image: docker.io/library/redis:8
      command: [sleep, infinity]
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654 # the leader's user, who owns the reports
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
        seccompProfile: { type: RuntimeDefault }
      volumeMounts: [{ name: reports, mountPath: /reports }]
  volumes:
    - name: reports
      persistentVolumeClaim: { claimName: reports }
