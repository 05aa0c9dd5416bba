name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of a run to repeat. Leave it empty for a new one.

permissions:
  contents: read

jobs:
  draw:
    runs-on: ubuntu-24.04
    outputs:
      seed: ${{ steps.draw.outputs.seed }}
    steps:
      - id: draw
        env:
          GIVEN: ${{ inputs.seed }}
        run: |
          seed=${GIVEN:-$(shuf -i 2-999999 -n 1)}
          echo "seed=$seed" >>"$GITHUB_OUTPUT"
          tee -a "$GITHUB_STEP_SUMMARY" <<END
          To repeat this run:

              SESSION_MESH_FUZZ_SEED=$seed npm run test:all
              npm run sim -- --seeds 1000 --from ${seed}000
          END

  simulate:
    needs: draw
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      SEED: ${{ needs.draw.outputs.seed }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with:
          node-version: 24
      - run: npm run sim -- --seeds 1000 --from "${SEED}000"

  # The examples and recipes, on the newest release of each dependency.
  newest:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: node:24-bookworm
      options: --init
    env:
      TEST_NEWEST: "1"
      # With this file, a skipped test fails the job.
      SESSION_MESH_GAPS_FILE: /tmp/gaps
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "*"
      - run: apt-get update && apt-get install --yes --no-install-recommends chromium
      - run: npm install --global bun deno && bun --version && deno --version
      - run: npm test -- test/systems/repo/package/examples.alone.test.ts test/systems/repo/package/examples.builds.test.ts test/systems/session-mesh/login-libraries
      - if: ${{ failure() }}
        run: cat "$SESSION_MESH_GAPS_FILE"

  test:
    needs: draw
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
    env:
      SESSION_MESH_FUZZ_SEED: ${{ needs.draw.outputs.seed }}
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
