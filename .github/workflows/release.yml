# Publishes the release of a tag vX.Y.Z. This file was checked with actionlint, but has not run on GitHub.
# It needs the repository's variable REGISTRY, and the secrets REGISTRY_USER and REGISTRY_TOKEN: see docs/internals/releasing.md.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}

jobs:
  release:
    # Its image has Maven, helm, gh and Docker.
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: write # creates the release, and the tag of the Go client
    env:
      IMAGES: target/release-tree/kvnode/bin/images
      REGISTRY: ${{ vars.REGISTRY }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check the tag and the settings
        run: |
          version=$(.ci/version)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "::error::The tag is $GITHUB_REF_NAME, and the version is $version"; exit 1; }
          [ -n "$REGISTRY" ] || { echo "::error::Set the repository's variable REGISTRY"; exit 1; }
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: ./.github/actions/languages
      - run: .ci/release target/release
      - uses: ./.github/actions/k3s
        with:
          release: supported
      - name: Run the README on k3s, with the release's chart and images
        run: |
          "$IMAGES" k3s --no-maven
          CHART=target/release/kvorum-${GITHUB_REF_NAME#v}.tgz .ci/readme kubernetes
      - uses: docker/setup-qemu-action@v4
        with:
          platforms: arm64
      - uses: docker/login-action@v4
        with:
          registry: ${{ vars.REGISTRY }}
          username: ${{ secrets.REGISTRY_USER }}
          password: ${{ secrets.REGISTRY_TOKEN }}
      - name: Push the images, before a chart that needs them is published
        run: |
          "$IMAGES" push "$REGISTRY" --no-maven --engine docker --platform linux/amd64,linux/arm64
      - name: Publish the files
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release create "$GITHUB_REF_NAME" target/release/* --verify-tag --title "Kvorum ${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
      - name: Tag the Go client, whose versions Go takes only from tags with its folder
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          tag=clients/go/$GITHUB_REF_NAME
          commit=$(git rev-parse HEAD)
          # The maintainer may have pushed this tag too.
          [ "$(gh api "repos/$GITHUB_REPOSITORY/commits/tags/$tag" --jq .sha 2>/dev/null)" != "$commit" ] || exit 0
          gh api "repos/$GITHUB_REPOSITORY/git/refs" -f ref="refs/tags/$tag" -f sha="$commit" ||
            { echo "::error::The release is published, but $commit lacks the tag $tag. Push that tag yourself"; exit 1; }
