# An example to copy for your team: its test package, its image, ten drones, and a Redis server that it shares with other teams.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: acme-load
resources: [../base]
images:
  - { name: orca, newName: registry.example/orca, newTag: 1.0.0 }
replicas:
  - { name: drone, count: 10 }
configMapGenerator:
  - name: settings
    behavior: merge
    literals:
      - Orca__Redis__Endpoints__0=redis.example:6379
      - Orca__Redis__Tenant=acme
      - Orca__AllowedPackages__0=Acme.*
      - Orca__AllowedTargets__0=*.staging.example
  - name: run
    behavior: merge
    literals:
      - Orca__Package=Acme.Shop.LoadTests
      - Orca__Set__target=https://shop.staging.example/
      - Orca__Set__quorum=10
patches:
  # Without these two patches, the team gets its own Redis server.
  - patch: '{ apiVersion: apps/v1, kind: Deployment, metadata: { name: redis }, $patch: delete }'
  - patch: '{ apiVersion: v1, kind: Service, metadata: { name: redis }, $patch: delete }'
