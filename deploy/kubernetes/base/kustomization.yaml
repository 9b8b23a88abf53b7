# A swarm: Redis, drones, a dashboard, and a leader that runs one plan. An overlay says which, see ../shop.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [redis.yaml, drone.yaml, leader.yaml, dashboard.yaml]
labels:
  - pairs:
      app.kubernetes.io/part-of: orca
      # A sidecar would add its own time to every measurement, and keep the leader's Job from ending.
      sidecar.istio.io/inject: "false"
    includeTemplates: true
configMapGenerator:
  # Read by leader and drones, with the Secrets that you create: "secrets" for more of these variables,
  # such as Orca__Redis__Password, and "packages" for nuget.config, with its credentials.
  - name: settings
    literals:
      - Orca__Redis__Endpoints__0=redis
      - Orca__NuGetConfigRoot=/packages
  # Read only by the leader, so that another package, target, or quorum doesn't replace the drones.
  - name: run
