# Shows the swarm in a browser, and takes over a run whose leader is lost. Each replica listens only inside its pod:
# run 'kubectl port-forward POD 6722' for one of them, and open the address from 'kubectl logs POD'.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dashboard
spec:
  replicas: 2
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 0, maxUnavailable: 1 }
  selector:
    matchLabels: { app: dashboard }
  template:
    metadata:
      labels: { app: dashboard }
    spec:
      # The volume serves one node. With ReadWriteMany storage, remove this, so that a replica outlives the loss of a node.
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: dashboard }
      # Time for the runs that are ending. The other replica takes over the rest.
      terminationGracePeriodSeconds: 360
      automountServiceAccountToken: false
      securityContext:
        fsGroup: 1654 # the image's user, who writes the reports
      containers:
        - name: dashboard
          image: orca
          args: [dashboard, --out, /history]
          env:
            - { name: Orca__HandOverRuns, value: "true" }
            - { name: Orca__QueueTimeout, value: "02:00:00" }
          envFrom:
            - configMapRef: { name: settings }
            - secretRef: { name: secrets }
          # The kubelet can't reach the pod's loopback, and the image has no curl.
          # With a token and '--listen http://0.0.0.0:6722', use 'httpGet: { path: /health, port: 6722 }'.
          readinessProbe:
            exec:
              command: [bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/6722 && printf "GET /health HTTP/1.0\r\n\r\n" >&3 && grep -q "^HTTP/1.1 200" <&3']
            timeoutSeconds: 5
          resources:
            requests: { cpu: 125m, memory: 512Mi }
            limits: { memory: 1Gi }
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
            - { name: history, mountPath: /history }
      volumes:
        - name: packages
          secret: { secretName: packages }
        - name: home
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        - name: history
          persistentVolumeClaim: { claimName: history }
---
# Separate from the leader's reports, because the two pods can be on different nodes.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: history
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 1Gi }
