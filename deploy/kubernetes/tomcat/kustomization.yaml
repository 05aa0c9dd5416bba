apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - secret.yaml
  - services.yaml
  - stateful-set.yaml
  - disruption-budget.yaml
  - network-policy.yaml
# Set newName to the images in your registry.
images:
  - name: registry.example.org/session-mesh
    newTag: "0.22.0"
  - name: registry.example.org/shop
    newTag: "1"
