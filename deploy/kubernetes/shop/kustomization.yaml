# The sample shop in the cluster, and its load test. First run deploy/compose/build, and make the images available to the cluster.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: orca-shop
resources: [../base, shop.yaml]
images:
  - { name: orca, newTag: 1.0.0 }
  - { name: orca-shop, newTag: 1.0.0 }
replicas:
  - { name: drone, count: 3 }
configMapGenerator:
  - name: settings
    behavior: merge
    literals:
      - Orca__AllowedPackages__0=Orca.Samples.*
  - name: run
    behavior: merge
    literals:
      - Orca__Package=Orca.Samples.EchoTest
      - Orca__Set__target=http://shop:8080/
      - Orca__Set__parameters.echo=shop:7007
      - Orca__Set__quorum=3
patches:
  # So that the example fits on one node with two processors. Don't copy this for real tests, because their drones need their processors.
  - target: { kind: Deployment|Job }
    patch: '- { op: replace, path: /spec/template/spec/containers/0/resources/requests/cpu, value: 100m }'
