name: Kubernetes

on:
  schedule:
    - cron: "41 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: helm/kind-action@v1
        with:
          cluster_name: mesh
      - run: npm run pack -- --only library,maven,deb
      - run: sh test/systems/kubernetes/images.sh
      - run: docker images 'registry.example.org/*' --format '{{.Repository}}:{{.Tag}}' | xargs kind load docker-image --name mesh
      - run: npm run test:kubernetes -- --context kind-mesh
