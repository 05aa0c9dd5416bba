name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A release needs the run of its commit, so only those of pull requests are replaced.
concurrency:
  group: ci-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        part:
          [
            gate,
            quick,
            defects,
            simulation,
            setup,
            balancers,
            machines,
            node,
            deploys,
            proxies,
            tomcat,
            spring,
            sidecar,
            rest,
          ]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests use Debian's packages, network namespaces and systemd.
    container:
      image: node:24-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          # The tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "*"
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - run: .ci/run ${{ matrix.part }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: results-${{ matrix.part }}
          overwrite: true
          include-hidden-files: true
          path: |
            .ci/last
            packages/tomcat/versions/*/target/surefire-reports
            packages/*/target/surefire-reports

  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with:
          node-version: 24
      - run: npm test
      - run: npm test -- test/quick
