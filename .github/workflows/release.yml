name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  tested:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      actions: read
    steps:
      - name: Every job of CI has passed on the tagged commit
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          # The run can appear after the tag, and `gh run watch` gives up at the API's first 502.
          misses=0
          while [ "$misses" -lt 5 ]; do
            state=$(gh run list --workflow ci.yml --event push --commit "$GITHUB_SHA" \
              --json status,conclusion --jq '.[0] // empty | .status + " " + .conclusion') || state=""
            case $state in
              "completed success") exit 0 ;;
              completed*)
                echo "::error::CI has not passed on $GITHUB_SHA ($state). When it has, run this workflow again."
                exit 1
                ;;
              "") misses=$((misses + 1)) ;;
              *) misses=0 ;;
            esac
            sleep 60
          done
          echo "::error::Found no run of CI on $GITHUB_SHA. Push it to main, and run this workflow again."
          exit 1

  build:
    needs: tested
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container: node:24-bookworm
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "*"
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - run: apt-get update && apt-get install --yes --no-install-recommends default-jdk-headless maven rpm
      - run: npm run release -- "$GITHUB_REF_NAME" --untested
      - name: The tagged commit has the tag's version
        run: git diff --exit-code
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: packages
          path: release

  attach:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: packages
          path: release
      - name: Build the sidecar's image, as a file for `docker load`
        shell: bash
        run: |
          version=${GITHUB_REF_NAME#v}
          image=registry.example.org/session-mesh:$version
          file=session-mesh-$version-image-amd64.tar.gz
          docker build -f deploy/Dockerfile -t "$image" "release/$version"
          docker run --rm "$image" --version
          cd "release/$version"
          docker save "$image" | gzip > "$file"
          sha256sum "$file" >> SHA256SUMS
      - name: Attach the packages to a draft, which the owner publishes
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." release/*/*
