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
      checks: read
    steps:
      - name: Every job of CI has passed on the tagged commit
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          run=$(gh run list --workflow ci.yml --event push --commit "$GITHUB_SHA" --json databaseId --jq '.[0].databaseId // empty')
          if [ -z "$run" ]; then
            echo "::error::CI has not run on $GITHUB_SHA. Push it to main, and run this workflow again."
            exit 1
          fi
          gh run watch "$run" --interval 60
          test "$(gh run view "$run" --json conclusion --jq .conclusion)" = success

  build:
    needs: tested
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container: node:24-bookworm
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "*"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: apt-get update && apt-get install --yes --no-install-recommends default-jdk-headless maven rpm
      - run: npm run release -- "$GITHUB_REF_NAME" --untested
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
