# The kubelet's probes come from the pod's own machine, which a policy never blocks.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: app
spec:
  podSelector:
    matchLabels:
      app: app
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 3000
    - from:
        - podSelector:
            matchLabels:
              app: app
      ports:
        - port: 7946
