# Publishes the files of bin/release and the image. This workflow has not run yet.
# The repository variable IMAGE_REGISTRY is the host of GitHub's container registry, which accepts the workflow's token.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  IMAGE_REGISTRY: ${{ vars.IMAGE_REGISTRY }}

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    outputs:
      image: ${{ steps.image.outputs.name }}
    steps:
      - id: image
        run: echo "name=${IMAGE_REGISTRY:?Set this repository variable; see CONTRIBUTING.md}/${GITHUB_REPOSITORY,,}" >>"$GITHUB_OUTPUT"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: bin/release --tag "$GITHUB_REF_NAME" --image "$IMAGE" # the runner has Helm
        env:
          IMAGE: ${{ steps.image.outputs.name }}
      - run: .ci/smoke target/release/freshet-*-linux-amd64.tgz
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/scan
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/release
          compression-level: 0
          retention-days: 7

  # The build of an image starts a server, so each architecture needs its own runner.
  image:
    needs: build
    strategy:
      matrix:
        include:
          - {arch: amd64, runner: ubuntu-24.04}
          - {arch: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    env:
      IMAGE: ${{ needs.build.outputs.image }}
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: target/release
      - run: |
          version=${GITHUB_REF_NAME#v}
          tar -xf "target/release/freshet-$version.tgz" -C target
          deploy/image/build.sh --arch "$ARCH" --tag "$IMAGE:$version-$ARCH" "target/freshet-$version"
      - run: |
          docker login "$IMAGE_REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker push "$IMAGE:${GITHUB_REF_NAME#v}-$ARCH"
        env:
          GH_TOKEN: ${{ github.token }}

  publish:
    needs: [build, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      packages: write
    env:
      IMAGE: ${{ needs.build.outputs.image }}
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: |
          version=${GITHUB_REF_NAME#v}
          sha256sum --strict -c SHA256SUMS
          docker login "$IMAGE_REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx imagetools create --tag "$IMAGE:$version" "$IMAGE:$version"-{amd64,arm64}
          prerelease=false
          [[ $version != *-* ]] || prerelease=true
          gh release create "$GITHUB_REF_NAME" ./* --verify-tag --prerelease="$prerelease" --title "Freshet $version" \
            --notes "The image is \`$IMAGE:$version\`. See the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
