name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    # The tests use Debian's packages, network namespaces and systemd.
    container:
      image: node:24-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          # The tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "*"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: apt-get update && apt-get install --yes --no-install-recommends default-jdk-headless maven rpm
      - run: npm run release -- "$GITHUB_REF_NAME"
      - name: The tagged commit has the tag's version
        run: git diff --exit-code
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: release

  attach:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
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
