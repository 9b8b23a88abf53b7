# Adds three replicas of SlowShop to the example in ../shop, each with a watcher beside it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: orca-shop
resources: [../shop, slow-shop.yaml]
images:
  - { name: orca, newTag: 1.0.0 }
  - { name: orca-slow-shop, newTag: 1.0.0 }
