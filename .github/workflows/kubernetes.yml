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
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with:
          node-version: 24
      - uses: helm/kind-action@ef37e7f390d99f746eb8b610417061a60e82a6cc # v1.14.0
        with:
          cluster_name: mesh
      - run: npm run pack -- --only library,maven,deb
      - run: sh test/systems/kubernetes/images.sh
      - run: docker images 'registry.example.org/*' --format '{{.Repository}}:{{.Tag}}' | xargs kind load docker-image --name mesh
      - run: npm run test:kubernetes -- --context kind-mesh
