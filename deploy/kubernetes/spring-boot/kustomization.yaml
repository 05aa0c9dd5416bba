# Make the Secret app-mesh first, as docs/guides/CONTAINERS.md shows.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - services.yaml
  - deployment.yaml
  - disruption-budget.yaml
  - network-policy.yaml
# Set newName to the images in your registry.
images:
  - name: registry.example.org/session-mesh
    newTag: "0.22.0"
  - name: registry.example.org/boot-app
    newTag: "1"
