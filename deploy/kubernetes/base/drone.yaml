# Each pod is a drone, and gives it its name. The overlay says how many there are.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: drone
spec:
  # In a rollout, a new drone connects before an old one stops, so that it can take that one's place in a run.
  minReadySeconds: 15
  strategy:
    rollingUpdate: { maxSurge: 25%, maxUnavailable: 0 }
  selector:
    matchLabels: { app: drone }
  template:
    metadata:
      labels: { app: drone }
    spec:
      # Time to wait for a replacement, and to finish running iterations, the plan's grace, and the teardown of the tests.
      terminationGracePeriodSeconds: 360
      automountServiceAccountToken: false
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: drone } }
      containers:
        - name: drone
          image: orca
          args: [drone]
          envFrom:
            - configMapRef: { name: settings }
            - secretRef: { name: secrets }
          resources:
            # The same, so that another pod never takes processor time from a running test.
            requests: { cpu: "1", memory: 512Mi }
            limits: { cpu: "1", memory: 512Mi }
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
      volumes:
        - name: packages
          secret: { secretName: packages }
        - name: home # the cache of packages
          emptyDir: {}
        - name: tmp
          emptyDir: {}
